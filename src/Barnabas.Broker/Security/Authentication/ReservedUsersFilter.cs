using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>Refuses the users of <see cref="SaslKeys.ReservedUsers"/> even if their credential is valid.</summary>
internal sealed class ReservedUsersFilter(ISaslServer server, IReadOnlyList<string> reserved) : ISaslServer, IDisposable
{
    public bool IsSlow => server.IsSlow;

    public SaslOutcome Evaluate(byte[] message)
    {
        SaslOutcome outcome = server.Evaluate(message);
        return outcome.Principal is { } user && reserved.Contains(user.Name)
            ? SaslOutcome.Fail(
                $"user {LoginFailure.Quote(user.Name)} can log in only with PLAIN or a certificate",
                $"Use a name that is not in {SaslKeys.ReservedUsers.Name}")
            : outcome;
    }

    public void Dispose() => (server as IDisposable)?.Dispose();
}
