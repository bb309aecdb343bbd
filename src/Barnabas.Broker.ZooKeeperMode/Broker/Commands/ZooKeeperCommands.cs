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
    private enum Origin
    {
        Broker,
        Client,
    }

    private enum Route
    {
        /// <summary>This broker writes the znodes.</summary>
        ZooKeeper,

        ActiveController,

        /// <summary>Fails with NOT_CONTROLLER unless this broker is the controller.</summary>
        LocalController,
    }

    public LocalCommands Local { get; } = new(location);

    public BrokerId Leader => location.Leader;

    public string? UnavailableReason => location.UnavailableReason;

    public void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox, ForwardedClient? client = null)
    {
        switch (RouteOf(command, client is null ? Origin.Broker : Origin.Client))
        {
            case Route.ZooKeeper:
                entities.Submit(command, whenDone, mailbox);
                break;
            case Route.ActiveController:
                channel.Submit(command, whenDone, mailbox, client);
                break;
            case Route.LocalController:
                Local.Submit(command, whenDone, mailbox);
                break;
        }
    }

    private Route RouteOf(ControllerCommand command, Origin origin) => origin switch
    {
        _ when location.IsKRaft => Route.ActiveController,
        _ when EntityCommands.Handles(command) => Route.ZooKeeper,
        Origin.Broker => Route.ActiveController,
        _ => Route.LocalController,
    };
}
