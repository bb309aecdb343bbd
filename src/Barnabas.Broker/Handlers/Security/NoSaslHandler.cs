using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// SaslHandshake (17) and SaslAuthenticate (36) where no login is due: on a listener without SASL, or after the login.
/// Clients learn that from the error; if the connection was closed, they would connect again and again.
/// </summary>
internal sealed class NoSaslHandler<TRequest>(ApiKey api, Func<ErrorCode, IApiMessage> refuse)
    : MessageHandler<TRequest>
    where TRequest : class, IApiMessage, new()
{
    public override ApiKey Api => api;

    protected override AccessRule<TRequest> Requires => Nothing;

    protected override void Handle(Request request, TRequest message) =>
        request.Reply(refuse(ErrorCode.IllegalSaslState));
}
