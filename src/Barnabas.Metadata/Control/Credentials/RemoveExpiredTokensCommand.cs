using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Removes expired delegation tokens. For the controller of the own node; its request names none.</summary>
/// <param name="nowMs">Unix time.</param>
public sealed class RemoveExpiredTokensCommand(long nowMs)
    : ControllerCommand<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(new())
{
    private const int TokensMax = 1000;

    /// <summary>True if there may be more expired tokens than one command removes.</summary>
    public bool HasMore { get; private set; }

    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message) =>
        (Response.ErrorCode, HasMore) = ((short)error, false);

    internal override void Decide(ControllerStep step)
    {
        step.IsAtomic = false;
        foreach (DelegationTokenRecord token in step.Image.DelegationTokens.Values
            .Where(token => TokenIssuer.HasExpired(token, nowMs)).Take(TokensMax))
        {
            step.Add(new RemoveDelegationTokenRecord { TokenId = token.TokenId }, 0);
        }

        HasMore = step.RecordCount == TokensMax;
    }
}
