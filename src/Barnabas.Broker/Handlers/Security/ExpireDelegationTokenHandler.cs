using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ExpireDelegationToken (40): sets when a token ends, for its owner or a renewer. Decided by the controller.
/// </summary>
internal sealed class ExpireDelegationTokenHandler(TokenRequests tokens) : MessageHandler<ExpireDelegationTokenRequest>
{
    public override ApiKey Api => ApiKey.ExpireDelegationToken;

    protected override AccessRule<ExpireDelegationTokenRequest> Requires => Nothing;

    protected override void Handle(Request request, ExpireDelegationTokenRequest message)
    {
        ExpireDelegationTokenCommand command =
            new(message, tokens.Issuer, TokenRequests.RequesterOf(request), tokens.NowMs);
        // A period can also extend a token, as a renewal does.
        if (message.ExpiryTimePeriodMs > 0 && TokenRequests.IsInDeniedGroup(request))
        {
            TokenRequests.Refuse(request, command, ErrorCode.DelegationTokenAuthorizationFailed);
        }
        else
        {
            tokens.Submit(request, command);
        }
    }
}
