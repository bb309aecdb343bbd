using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Creates the controller of a broker in ZooKeeper mode.</summary>
internal static class ZooKeeperControllerSetup
{
    public static ControllerOptions Options(NodeServices node, string clusterId) =>
        QuorumSetup.OfController(node, clusterId) with { UsesZooKeeper = true };

    /// <summary>The listener for requests between the controller and brokers.</summary>
    public static string ListenerName(NodeConfiguration configuration) =>
        configuration.ZooKeeper!.ControlPlaneListenerName ?? configuration.InterBrokerListenerName;

    /// <param name="storedTopicId">The id in this broker's logs of a topic; from any thread.</param>
    /// <param name="lastQuorumEpoch">See <see cref="LastQuorum.ControllerEpoch"/>.</param>
    public static ZooKeeperController Create(
        NodeServices node,
        string clusterId,
        ZooKeeperClient client,
        ZooKeeperImages images,
        Func<string, Uuid?> storedTopicId,
        Func<int> lastQuorumEpoch,
        Func<bool> mayLackConfigs,
        OlderTreeWatch olderTree)
    {
        NodeConfiguration configuration = node.Configuration;
        ConfigValidation validation = new(configuration);
        ControlledTreeOptions tree = new(Options(node, clusterId), validation, node.Seams.Entropy)
        {
            DeletesTopics = configuration.TopicCreation.DeletionAllowed,
            BrokerImage = () => images.Image,
            MayLackConfigs = mayLackConfigs,
            StoredTopicId = storedTopicId,
            FoundOlderTree = olderTree.Report,
            UnixMilliseconds = () => node.Seams.Time.UnixMilliseconds,
            Inform = node.Events.ClusterChanged,
            Warn = node.Events.ClusterImpaired,
            CountUncleanElections = count => node.Traffic.Replication.UncleanElections.Add(count),
            CommandFaulted = (command, fault) => node.Events.CommandFaulted(command.GetType().Name, fault),
        };
        IMailbox mailbox = node.Seams.Scheduler.CreateMailbox("controller");
        return new ZooKeeperController(new ControllerContext(tree, client, node.Peers, mailbox, node.Seams.Time)
        {
            Version = images.Version,
            ListenerName = ListenerName(configuration),
            InterBrokerListenerName = configuration.InterBrokerListenerName,
            FirstReactor = node.Seams.Network.Reactors[0],
            DeathDetectionEnabled = configuration.Quorum.DeathDetectionEnabled,
            IsMigrating = configuration.ZooKeeper!.IsMigrationEnabled,
            LastQuorumEpoch = lastQuorumEpoch,
            HighestEpoch = () => olderTree.HighestControllerEpoch,
        });
    }
}
