namespace Barnabas.Broker;

/// <summary>The result of a message: a challenge, a <see cref="Principal"/> or a <see cref="Failure"/>.</summary>
internal sealed class SaslOutcome
{
    /// <summary>For the client; null if the mechanism ends without a message.</summary>
    public byte[]? Reply { get; private init; }

    public KafkaPrincipal? Principal { get; private init; }

    /// <summary>When the credential expires, in Unix time; null if it does not.</summary>
    public long? ExpiresAtMs { get; private init; }

    /// <summary>
    /// Why the login has failed. With a <see cref="Reply"/>, the exchange goes on until the client has confirmed it.
    /// </summary>
    public LoginFailure? Failure { get; private init; }

    public static SaslOutcome Challenge(byte[] reply) => new() { Reply = reply };

    public static SaslOutcome Success(KafkaPrincipal principal, byte[]? reply, long? expiresAtMs = null) =>
        new() { Principal = principal, Reply = reply, ExpiresAtMs = expiresAtMs };

    public static SaslOutcome Fail(LoginFailure failure, byte[]? reply = null) =>
        new() { Failure = failure, Reply = reply };

    public static SaslOutcome Fail(string cause, string remedy, string? forClient = null) =>
        Fail(new LoginFailure(cause, remedy) { ForClient = forClient });

    public static SaslOutcome Malformed() => Fail(LoginFailure.Malformed);

    /// <summary>A client has asked to act for another user than the one that it has proved to be.</summary>
    public static SaslOutcome Impersonation(string user) => Fail(
        $"user {LoginFailure.Quote(user)} asked to act for another one",
        "Leave the client's authorization id empty",
        "Authentication failed: Client requested an authorization id that is different from username");
}
