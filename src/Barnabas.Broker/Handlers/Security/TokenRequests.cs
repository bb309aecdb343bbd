using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>What the handlers of delegation tokens (KIP-48) have in common.</summary>
internal sealed class TokenRequests(IControllerChannel controller, TokenIssuer issuer, TimeProvider time)
{
    /// <summary>The first version whose responses name the requester of a token (KIP-373).</summary>
    public const short RequesterVersion = 3;

    public TokenIssuer Issuer => issuer;

    public long NowMs => time.UnixMilliseconds;

    /// <summary>
    /// Only users who have shown their own credentials manage tokens; otherwise a token could extend its own life
    /// (I-95). For a forwarded request, the broker has checked the connection.
    /// </summary>
    public static bool AreAllowed(Request request) =>
        !request.Context.Principal.IsTokenAuthenticated && (request.IsForwarded || request.Connection.IsAuthenticated);

    /// <summary>A token does not have the groups of its owner, so it would escape an ACL that denies one.</summary>
    public static bool IsInDeniedGroup(Request request) =>
        request.Authorizer?.HasDeniedGroup(request.Context.Principal, request.Requester()) == true;

    public static string RequesterOf(Request request) => request.Context.Principal.ToString();

    public static void Refuse(Request request, ControllerCommand command, ErrorCode error)
    {
        command.Fail(error, null);
        request.Reply(command.ResponseMessage);
    }

    public void Submit(Request request, ControllerCommand command)
    {
        if (AreAllowed(request))
        {
            ControllerRequests.Submit(controller, request, command, static done => done.ResponseMessage);
        }
        else
        {
            Refuse(request, command, ErrorCode.DelegationTokenRequestNotAllowed);
        }
    }
}
