using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>A topic with its partitions, in the order of their numbers.</summary>
public sealed record TopicStatus(string Name, bool IsInternal, IReadOnlyList<PartitionStatus> Partitions)
{
    /// <summary>The entries of <c>leader.replication.throttled.replicas</c>.</summary>
    public IReadOnlyList<string> ThrottledLeaders { get; init; } = [];

    /// <summary>The entries of <c>follower.replication.throttled.replicas</c>.</summary>
    public IReadOnlyList<string> ThrottledFollowers { get; init; } = [];

    /// <summary>Its size in remote storage, from the leaders that report it; null if none does.</summary>
    public long? RemoteBytes { get; init; }

    internal Uuid Id { get; init; }
}
