using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// RenewDelegationToken (39): extends a token, for its owner or a renewer. Decided by the controller.
/// </summary>
internal sealed class RenewDelegationTokenHandler(TokenRequests tokens) : MessageHandler<RenewDelegationTokenRequest>
{
    public override ApiKey Api => ApiKey.RenewDelegationToken;

    protected override AccessRule<RenewDelegationTokenRequest> Requires => Nothing;

    protected override void Handle(Request request, RenewDelegationTokenRequest message) => tokens.Submit(
        request,
        new RenewDelegationTokenCommand(message, tokens.Issuer, TokenRequests.RequesterOf(request), tokens.NowMs));
}
