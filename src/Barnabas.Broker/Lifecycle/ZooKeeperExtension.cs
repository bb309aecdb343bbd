using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>What a node needs of ZooKeeper mode and the migration, which are a project of their own.</summary>
public abstract class ZooKeeperExtension
{
    private const string Assembly = "Barnabas.Broker.ZooKeeperMode";

    internal const string Missing =
        $"ZooKeeper mode and the migration need {Assembly}.dll, from the package Barnabas.Broker.";

    /// <summary>For programs that do not set <see cref="BrokerNode.ZooKeeper"/>; null without the assembly.</summary>
    internal static ZooKeeperExtension? TryLoad() =>
        Type.GetType($"{Assembly}.ZooKeeperSupport, {Assembly}") is { } type
            ? (ZooKeeperExtension?)Activator.CreateInstance(type)
            : null;

    /// <summary>Null if the settings are wrong; <paramref name="whenFailed"/> then has the reason.</summary>
    internal abstract IClusterNode? TryCreateNode(NodeServices node, Action whenReady, Action<string> whenFailed);

    /// <summary>Throws <see cref="FormatException"/> if a setting of the ZooKeeper client is wrong. Blocks.</summary>
    internal abstract void CheckSettings(NodeServices node);

    /// <summary>What a controller must refuse during dual write, because ZooKeeper cannot store it.</summary>
    internal abstract ITreeLimits CreateTreeLimits(NodeServices node);

    internal abstract IControllerMigration CreateMigration(
        NodeServices node, KRaftMetadataSource source, string clusterId);

    /// <summary>Makes a broker in KRaft mode require the metadata that it has seen in ZooKeeper mode. Blocks.</summary>
    /// <returns>Why the broker must not start; null if it may.</returns>
    internal abstract string? TakeOverSeenMetadata(NodeServices node, NodeStorage storage, KRaftMetadataSource source);

    /// <summary>Records what a broker in KRaft mode needs if the migration is rolled back.</summary>
    internal abstract IMetadataSubscriber CreateRollbackRecorder(NodeServices node, NodeStorage storage);
}
