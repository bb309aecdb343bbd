using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>What a SCRAM login is checked against.</summary>
/// <param name="Credential">Made up if there is no such account, so that the challenge does not reveal that.</param>
/// <param name="Principal">Null if there is no such account.</param>
/// <param name="Failure">Reported if the proof is wrong, or there is no such account.</param>
internal sealed record ScramAccount(
    UserScramCredentialRecord Credential, KafkaPrincipal? Principal, LoginFailure Failure)
{
    /// <summary>For a delegation token, in Unix time.</summary>
    public long? ExpiresAtMs { get; init; }
}
