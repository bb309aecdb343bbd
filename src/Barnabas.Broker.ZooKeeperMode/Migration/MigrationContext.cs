using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The node's services that the migration uses.</summary>
/// <param name="Mailbox">All migration code runs here.</param>
/// <param name="ListenerName">The listener of the brokers for control requests.</param>
internal sealed record MigrationContext(
    BrokerId Self,
    string ClusterId,
    string ListenerName,
    MetadataQuorum Quorum,
    QuorumLineage Lineage,
    TreeAccessReports Access,
    ZooKeeperClient ZooKeeper,
    PasswordEncoder Passwords,
    PeerNetwork Peers,
    NodeSeams Seams,
    IMailbox Mailbox,
    IBrokerEvents Events)
{
    /// <summary>Why brokers were last refused by this controller. From any thread.</summary>
    public ConcurrentDictionary<BrokerId, string> Refusals { get; } = new();

    /// <summary>Runs an action on the mailbox. From any thread.</summary>
    public void Post(Action action) => Mailbox.Post(new ActionItem(action));

    /// <summary>Calls back on the mailbox when the records of the command are committed, or it has failed.</summary>
    public void Submit(ControllerCommand command, Action whenDone) =>
        Quorum.Submit(command, new ActionItem(whenDone), Mailbox);
}
