using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Runs commands on this broker's controller, or fails with NOT_CONTROLLER. Never forwards.</summary>
internal sealed class LocalCommands(ControllerLocation location) : IControllerChannel
{
    public BrokerId Leader => location.Leader;

    public string? UnavailableReason => location.UnavailableReason;

    public void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox, ForwardedClient? client = null)
    {
        if (!location.TrySubmitHere(command, whenDone, mailbox))
        {
            command.Fail(ErrorCode.NotController, "This broker is not the controller.");
            mailbox.Post(whenDone);
        }
    }
}
