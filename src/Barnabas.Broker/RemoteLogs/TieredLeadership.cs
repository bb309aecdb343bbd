using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>One leadership of a partition with remote storage.</summary>
internal sealed record TieredLeadership(Partition Partition, LeaderEpoch Epoch, RemoteMetadataTopic Metadata)
{
    public TopicIdPartition Id => new(Partition.TopicId, Partition.Id.Partition);

    /// <summary>Null until their metadata are loaded.</summary>
    public RemoteSegments? Segments => Metadata.Find(Partition.Id.Topic, Id);

    public bool IsCurrent => Partition.Leadership.Check(Epoch) == ErrorCode.None
        && Partition is { HasFailed: false, Log.Config.Tiering: not null };

    public bool MayCopy => IsCurrent && Partition.Log.Config.Tiering is { IsCopyDisabled: false };
}
