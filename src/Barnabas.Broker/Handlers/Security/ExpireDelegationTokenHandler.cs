using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ExpireDelegationToken (40): shortens or removes a token, for its owner or a renewer. Decided by the controller.
/// </summary>
internal sealed class ExpireDelegationTokenHandler(TokenRequests tokens) : MessageHandler<ExpireDelegationTokenRequest>
{
    public override ApiKey Api => ApiKey.ExpireDelegationToken;

    protected override AccessRule<ExpireDelegationTokenRequest> Requires => Nothing;

    protected override void Handle(Request request, ExpireDelegationTokenRequest message) => tokens.Submit(
        request,
        new ExpireDelegationTokenCommand(message, tokens.Issuer, TokenRequests.RequesterOf(request), tokens.NowMs));
}
