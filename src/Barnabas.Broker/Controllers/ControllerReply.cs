using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Responds to a request with the result of its command. Runs on the request's mailbox.</summary>
internal sealed class ControllerReply<TCommand>(Request request, TCommand command, Func<TCommand, IApiMessage> response)
    : WorkItem
    where TCommand : ControllerCommand
{
    public override void Run()
    {
        if (request.IsForwarded && command.Error == ErrorCode.NotController)
        {
            // The broker then looks for the active controller; its client notices nothing.
            request.RefuseUnwrapped(ErrorCode.NotController);
        }
        else
        {
            request.Reply(response(command));
        }
    }

    public static void Submit(
        IControllerChannel controller,
        Request request,
        TCommand command,
        Func<TCommand, IApiMessage> response) => controller.Submit(
            command,
            new ControllerReply<TCommand>(request, command, response),
            request.Mailbox,
            new ForwardedClient(request.Version, request.ClientId, request.Context));
}
