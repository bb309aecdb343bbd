using System.Runtime.CompilerServices;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <content>Groups, their offsets, and transactions.</content>
public sealed partial class KafkaAdmin
{
    /// <summary>Lists the groups of the cluster.</summary>
    /// <param name="types">
    /// Group types to return, such as <c>consumer</c>; null or empty for all. Brokers before 3.8 do not support this
    /// filter.
    /// </param>
    /// <param name="states">
    /// Group states to return, such as <c>Empty</c>; null or empty for all. Brokers before 2.6 do not support this
    /// filter.
    /// </param>
    /// <param name="cancellation">Stops waiting; the cluster may still carry out the request.</param>
    public Task<IReadOnlyList<GroupListing>> ListGroupsAsync(
        IReadOnlyCollection<string>? types = null,
        IReadOnlyCollection<string>? states = null,
        CancellationToken cancellation = default) =>
        _groups.ListAsync(types ?? [], states ?? [], cancellation);

    /// <summary>Lists all groups.</summary>
    [Obsolete("Use ListGroupsAsync(cancellation: token).")]
    [OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<GroupListing>> ListGroupsAsync(CancellationToken cancellation) =>
        _groups.ListAsync([], [], cancellation);

    /// <summary>Describes a group of any type with its members.</summary>
    /// <exception cref="KafkaException">
    /// The client is not authorized to describe the group, or its coordinator is unavailable.
    /// </exception>
    public async Task<GroupDescription> DescribeGroupAsync(string groupId, CancellationToken cancellation = default) =>
        (await _groups.DescribeAsync([groupId], cancellation).ConfigureAwait(false))[groupId];

    /// <summary>
    /// Describes groups of any type with their members, with one request to each coordinator for each group type.
    /// </summary>
    /// <returns>The descriptions by group id.</returns>
    /// <exception cref="KafkaException">
    /// The client is not authorized to describe one of the groups, or its coordinator is unavailable.
    /// </exception>
    public Task<IReadOnlyDictionary<string, GroupDescription>> DescribeGroupsAsync(
        IReadOnlyCollection<string> groupIds, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(groupIds);
        return _groups.DescribeAsync(groupIds, cancellation);
    }

    /// <summary>Deletes groups and their committed offsets. A group must have no members.</summary>
    public Task<IReadOnlyList<AdminResult>> DeleteGroupsAsync(
        IReadOnlyCollection<string> groupIds, CancellationToken cancellation = default) =>
        _groups.DeleteAsync(groupIds, cancellation);

    /// <summary>Removes members, including static ones, from a classic group.</summary>
    public Task<IReadOnlyList<AdminResult>> RemoveMembersFromGroupAsync(
        string groupId,
        IReadOnlyCollection<GroupMemberDescription> members,
        CancellationToken cancellation = default) =>
        _groups.RemoveMembersAsync(groupId, members, cancellation);

    /// <summary>Returns all committed offsets of a group.</summary>
    public Task<IReadOnlyList<GroupOffsetListing>> ListGroupOffsetsAsync(
        string groupId, CancellationToken cancellation = default) =>
        _groupOffsets.ListAsync(groupId, requireStable: false, cancellation);

    /// <summary>Returns all committed offsets of a group.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="requireStable">
    /// True to wait until no open transaction can change the offsets any more (KIP-447, Kafka 2.5).
    /// </param>
    /// <param name="cancellation">Stops waiting.</param>
    public Task<IReadOnlyList<GroupOffsetListing>> ListGroupOffsetsAsync(
        string groupId, bool requireStable, CancellationToken cancellation = default) =>
        _groupOffsets.ListAsync(groupId, requireStable, cancellation);

    /// <summary>Changes the committed offsets of a group. The group must have no members.</summary>
    public Task<IReadOnlyList<PartitionResult>> AlterGroupOffsetsAsync(
        string groupId,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        CancellationToken cancellation = default) =>
        _groupOffsets.AlterAsync(groupId, offsets, cancellation);

    /// <summary>Deletes committed offsets of a group. No member may be subscribed to the topics.</summary>
    public Task<IReadOnlyList<PartitionResult>> DeleteGroupOffsetsAsync(
        string groupId, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default) =>
        _groupOffsets.DeleteAsync(groupId, partitions, cancellation);

    /// <summary>Returns the share-partition start offsets of a share group (KIP-932).</summary>
    public Task<IReadOnlyList<ShareGroupOffset>> ListShareGroupOffsetsAsync(
        string groupId, CancellationToken cancellation = default) =>
        _groupOffsets.ListOfShareGroupAsync(groupId, cancellation);

    /// <summary>Changes the share-partition start offsets of a share group. The group must have no members.</summary>
    public Task<IReadOnlyList<PartitionResult>> AlterShareGroupOffsetsAsync(
        string groupId,
        IReadOnlyDictionary<TopicPartition, Offset> offsets,
        CancellationToken cancellation = default) =>
        _groupOffsets.AlterOfShareGroupAsync(groupId, offsets, cancellation);

    /// <summary>Deletes the offsets of a share group for whole topics. The group must have no members.</summary>
    public Task<IReadOnlyList<AdminResult>> DeleteShareGroupOffsetsAsync(
        string groupId, IReadOnlyCollection<string> topics, CancellationToken cancellation = default) =>
        _groupOffsets.DeleteOfShareGroupAsync(groupId, topics, cancellation);

    /// <summary>Lists the transactional ids of the cluster.</summary>
    /// <param name="filter">Which ones to return; null for all.</param>
    /// <param name="cancellation">Stops waiting; the cluster may still carry out the request.</param>
    public Task<IReadOnlyList<TransactionListing>> ListTransactionsAsync(
        TransactionFilter? filter = null, CancellationToken cancellation = default) =>
        _transactions.ListAsync(filter ?? new TransactionFilter(), cancellation);

    /// <summary>Describes a transactional id and its open transaction, if any.</summary>
    public Task<TransactionDescription> DescribeTransactionAsync(
        string transactionalId, CancellationToken cancellation = default) =>
        _transactions.DescribeAsync(transactionalId, cancellation);

    /// <summary>Returns the producer state that the leaders of these partitions keep.</summary>
    public Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default) =>
        _transactions.DescribeProducersAsync(partitions, cancellation);

    /// <summary>
    /// Writes an abort marker for a hanging transaction that <see cref="DescribeProducersAsync"/> returned. Use it only
    /// if the transaction coordinator no longer knows the transaction: otherwise its records are aborted in this
    /// partition and may be committed in others.
    /// </summary>
    public Task AbortTransactionAsync(ProducerDescription producer, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        return _transactions.AbortAsync(producer, cancellation);
    }

    /// <summary>Aborts the open transaction of a transactional id and fences its current producer.</summary>
    public Task FenceProducerAsync(string transactionalId, CancellationToken cancellation = default) =>
        _transactions.FenceAsync(transactionalId, cancellation);
}
