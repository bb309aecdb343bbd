using Barnabas.Configuration;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker;

/// <summary>The migration from ZooKeeper, from the configuration of a controller.</summary>
internal static class MigrationSetup
{
    /// <summary>Blocks. Throws <see cref="FormatException"/> if a setting is wrong.</summary>
    public static MigrationDriver DriverFor(NodeServices node, MetadataQuorum quorum, string clusterId)
    {
        NodeConfiguration configuration = node.Configuration;
        ZooKeeperOptions options = ZooKeeperClientSetup.From(node) with { CreatesChroot = false };
        return new MigrationDriver(new MigrationContext(
            node.Self,
            clusterId,
            configuration.InterBrokerListenerName,
            quorum,
            new ZooKeeperClient(options, node.Seams),
            new PasswordEncoder(PasswordEncoderOptions.From(configuration.Values), node.Seams.Entropy),
            node.Peers,
            node.Seams,
            // Comparing a large tree with an image takes too long for a mailbox that others share.
            node.Seams.Scheduler.CreateBlockingMailbox("migration", threads: 1),
            node.Events));
    }
}
