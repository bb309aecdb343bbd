using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Sets when a delegation token expires; with a negative period, removes it.</summary>
/// <param name="requester">As <c>User:name</c>.</param>
/// <param name="nowMs">Unix time.</param>
public sealed class ExpireDelegationTokenCommand(
    ExpireDelegationTokenRequest request, TokenIssuer issuer, string requester, long nowMs)
    : ControllerCommand<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(request)
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message) =>
        (Response.ErrorCode, Response.ExpiryTimestampMs) = ((short)error, -1);

    internal override void Decide(ControllerStep step)
    {
        DelegationTokenRecord token = issuer.RequireToken(step, Request.Hmac, requester);
        if (Request.ExpiryTimePeriodMs < 0)
        {
            step.Add(new RemoveDelegationTokenRecord { TokenId = token.TokenId }, 0);
            Response.ExpiryTimestampMs = nowMs;
            return;
        }

        if (TokenIssuer.HasExpired(token, nowMs))
        {
            throw new ControllerException(ErrorCode.DelegationTokenExpired, "The token has expired.");
        }

        token = TokenIssuer.WithExpiry(token, TokenIssuer.After(nowMs, Request.ExpiryTimePeriodMs));
        step.Add(token, 0);
        Response.ExpiryTimestampMs = token.ExpirationTimestamp;
    }
}
