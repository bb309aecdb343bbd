using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>Whether the sender of a commit may commit offsets of a group.</summary>
/// <param name="Error">Concerns the whole commit.</param>
/// <param name="Late">
/// Null if the sender may commit for any partition. Otherwise it must be called for each topic and partition, and
/// returns an error for the whole commit.
/// </param>
internal readonly record struct CommitCheck(ErrorCode Error, Func<string, TopicIdPartition, ErrorCode>? Late = null)
{
    public ErrorCode Of(string topic, TopicIdPartition partition) => Late?.Invoke(topic, partition) ?? Error;
}
