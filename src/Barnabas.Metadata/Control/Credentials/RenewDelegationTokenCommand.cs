using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Extends a delegation token that has not expired, at most to the end of its lifetime.</summary>
/// <param name="requester">As <c>User:name</c>.</param>
/// <param name="nowMs">Unix time.</param>
public sealed class RenewDelegationTokenCommand(
    RenewDelegationTokenRequest request, TokenIssuer issuer, string requester, long nowMs)
    : ControllerCommand<RenewDelegationTokenRequest, RenewDelegationTokenResponse>(request)
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message) =>
        (Response.ErrorCode, Response.ExpiryTimestampMs) = ((short)error, -1);

    internal override void Decide(ControllerStep step)
    {
        DelegationTokenRecord token = issuer.RequireToken(step, Request.Hmac, requester);
        if (TokenIssuer.HasExpired(token, nowMs))
        {
            throw new ControllerException(ErrorCode.DelegationTokenExpired, "The token has expired.");
        }

        DelegationTokenRecord renewed = TokenIssuer.WithExpiry(token, issuer.Expiry(nowMs, Request.RenewPeriodMs));
        step.Add(renewed, 0);
        Response.ExpiryTimestampMs = renewed.ExpirationTimestamp;
    }
}
