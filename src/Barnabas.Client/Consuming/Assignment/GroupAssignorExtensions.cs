using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// For programs from the time when each of <see cref="ConsumerOptions.Assignors"/> was an
/// <see cref="IPartitionAssignor"/>.
/// </summary>
public static class GroupAssignorExtensions
{
    /// <inheritdoc cref="IPartitionAssignor.Assign"/>
    /// <exception cref="InvalidCastException">The assignor is not an <see cref="IPartitionAssignor"/>.</exception>
    [Obsolete("Use AssignAsync, or cast the assignor to IPartitionAssignor.")]
    public static IReadOnlyDictionary<string, IReadOnlyList<TopicPartition>> Assign(
        this IGroupAssignor assignor,
        IReadOnlyDictionary<string, int> partitionCounts,
        IReadOnlyList<GroupMember> members) => ((IPartitionAssignor)assignor).Assign(partitionCounts, members);
}
