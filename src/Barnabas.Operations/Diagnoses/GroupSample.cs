using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>A group and its topics at one moment.</summary>
/// <param name="Positions">The committed offsets; of a share group, its start offsets.</param>
/// <param name="Cluster">With its internal topics, the topics that it reads, and their offsets.</param>
internal sealed record GroupSample(
    GroupDescription Group, IReadOnlyDictionary<TopicPartition, long> Positions, ClusterStatus Cluster)
{
    public const string Share = "share";

    public const string OffsetsTopic = "__consumer_offsets";

    public const string StateTopic = "__share_group_state";

    /// <summary>Why none of its positions are known; null if its coordinator has answered.</summary>
    public string? OffsetsProblem { get; init; }

    /// <summary>For a share group: the records that it is not done with, where its coordinator knows them.</summary>
    public IReadOnlyDictionary<TopicPartition, long> ShareLags { get; init; } = new Dictionary<TopicPartition, long>();

    /// <summary>For a share group: why its coordinator does not report the start offsets of some partitions.</summary>
    public IReadOnlyDictionary<TopicPartition, ErrorCode> ShareErrors { get; init; } =
        new Dictionary<TopicPartition, ErrorCode>();

    /// <summary>For a share group: the partitions that its coordinator lists without a start offset.</summary>
    public IReadOnlyCollection<TopicPartition> WithoutStart { get; init; } = [];

    /// <summary>Of its <see cref="Partitions"/>, where the leaders have answered.</summary>
    public IReadOnlyDictionary<TopicPartition, long> LogStarts { get; init; } = new Dictionary<TopicPartition, long>();

    /// <summary>For the partitions on which the group is stalled, or which have transactions.</summary>
    public IReadOnlyDictionary<TopicPartition, Backlog> Backlogs { get; init; } =
        new Dictionary<TopicPartition, Backlog>();

    public IReadOnlyList<PendingOffsets> Pending { get; init; } = [];

    /// <summary>What the brokers report about the group.</summary>
    public IReadOnlyList<ReportedReason> Reasons { get; init; } = [];

    /// <summary>False if a broker reports no reasons, like those of Apache Kafka.</summary>
    public bool HasAllReasons { get; init; } = true;

    /// <summary>Those that are assigned to a member, or have a position.</summary>
    public IEnumerable<PartitionStatus> Partitions()
    {
        HashSet<TopicPartition> assigned = [.. Group.Members.SelectMany(static member => member.Assignment)];
        return Cluster.Partitions()
            .Where(partition => assigned.Contains(partition.Id) || Positions.ContainsKey(partition.Id));
    }

    /// <summary>Of the partitions with a position and a leader that answers.</summary>
    public IEnumerable<(PartitionStatus Partition, long Position, long Lag)> Lags() => Cluster.Partitions()
        .Where(partition => partition.HighWatermark is not null && Positions.ContainsKey(partition.Id))
        .Select(partition => ShareLags.TryGetValue(partition.Id, out long lag)
            // As if the records that a share group is done with had no gaps.
            ? (partition, partition.HighWatermark!.Value - lag, lag)
            : (
                partition,
                Positions[partition.Id],
                Math.Max(0, partition.HighWatermark!.Value - Positions[partition.Id])));
}
