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

    internal override string? TakeOverSeenMetadata(NodeServices node, NodeStorage storage, KRaftMetadataSource source)
    {
        SeenMigrationFile file = new(storage.Directories, node.Seams.Disk);
        source.Subscribe(file);
        return file.HandOver();
    }

    internal override IMetadataSubscriber CreateRollbackRecorder(NodeServices node, NodeStorage storage) =>
        new AddedReplicasRecorder(node.Self, storage.Directories);
}
