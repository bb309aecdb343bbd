using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>A share partition: one partition of a topic as one share group sees it.</summary>
public readonly record struct SharePartitionKey(string GroupId, Uuid TopicId, int Partition)
{
    /// <summary>The key as FindCoordinator takes it: <c>group:topicId:partition</c>.</summary>
    public override string ToString() => FormattableString.Invariant($"{GroupId}:{TopicId}:{Partition}");
}
