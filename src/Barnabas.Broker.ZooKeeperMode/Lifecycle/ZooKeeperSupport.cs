using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Gives a <see cref="BrokerNode"/> ZooKeeper mode and the migration.</summary>
public sealed class ZooKeeperSupport : ZooKeeperExtension
{
    internal override IClusterNode? TryCreateNode(NodeServices node, Action whenReady, Action<string> whenFailed) =>
        ZooKeeperNode.TryCreate(node, whenReady, whenFailed);

    internal override void CheckSettings(NodeServices node) => ZooKeeperClientSetup.From(node);

    internal override ITreeLimits CreateTreeLimits(NodeServices node) =>
        new UnstorableEntities(PasswordEncoderOptions.From(node.Configuration.Values));

    internal override IControllerMigration CreateMigration(
        NodeServices node, KRaftMetadataSource source, string clusterId) => new MigrationSetup(node, source, clusterId);

    internal override IMetadataSubscriber TakeOverSeenMetadata(NodeServices node, NodeStorage storage)
    {
        SeenMigrationFile file = new(storage.Directories, node.Seams.Disk);
        file.HandOver();
        return file;
    }

    internal override IMetadataSubscriber CreateRollbackRecorder(NodeServices node, NodeStorage storage) =>
        new AddedReplicasRecorder(node.Self, storage.Directories);
}
