using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Decides who executes a command. Any broker writes configurations, quotas, ACLs, credentials and tokens itself. Other
/// requests of clients are not forwarded, so only the controller can answer them. The broker's own commands are sent to
/// the controller. Once a KRaft controller has taken over, everything is forwarded to that.
/// </summary>
internal sealed class ZooKeeperCommands(
    ControllerLocation location, ControllerChannel channel, EntityCommands entities) : IControllerChannel
{
    public LocalCommands Local { get; } = new(location);

    public BrokerId Leader => location.Leader;

    public string? UnavailableReason => location.UnavailableReason;

    public void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox, ForwardedClient? client = null)
    {
        if (!location.IsKRaft && EntityCommands.Handles(command))
        {
            entities.Submit(command, whenDone, mailbox);
        }
        else if (location.IsKRaft || client is null)
        {
            channel.Submit(command, whenDone, mailbox, client);
        }
        else
        {
            Local.Submit(command, whenDone, mailbox);
        }
    }
}
