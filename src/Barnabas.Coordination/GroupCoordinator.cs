using System.Collections.ObjectModel;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// The coordinator of groups of all kinds, and of committed offsets. Implements the group APIs for the broker.
/// </summary>
/// <remarks>
/// All methods can be called from any thread and do not block; the work is done on the coordinator's mailboxes. Each
/// request is answered exactly once, on one of them, through its <see cref="IReplyTo{TResponse}"/>. The request object
/// must not be used after the call. The caller is responsible for authorization.
/// </remarks>
public sealed partial class GroupCoordinator : ICoordinatorPartitions
{
    private readonly GroupCoordinatorOptions _options;
    private readonly ICoordinatorLog _log;
    private readonly ICoordinatorTopics _topics;
    private readonly IShareStatePersister _shareState;
    private readonly CoordinatorDrivers<GroupShard> _drivers;
    private readonly RecentDeletions _deletions;
    private readonly DroppedOffsets[] _dropped;
    private readonly TimeProvider _time;
    private int _pendingRemovals;

    /// <summary>A coordinator on a single mailbox.</summary>
    public GroupCoordinator(
        GroupCoordinatorOptions options,
        ICoordinatorLog log,
        ICoordinatorTopics topics,
        IShareStatePersister shareState,
        ICoordinatorEvents events,
        TimeProvider time,
        IEntropy entropy,
        IMailbox mailbox,
        IMailbox loader,
        IMailbox jobs)
        : this(options, log, topics, shareState, events, time, entropy, [mailbox], loader, jobs)
    {
    }

    /// <param name="mailboxes">The partitions are spread over them; nothing on them may block.</param>
    /// <param name="loader">A blocking mailbox for loading partitions.</param>
    /// <param name="jobs">A blocking mailbox for long computations, such as assignments.</param>
    public GroupCoordinator(
        GroupCoordinatorOptions options,
        ICoordinatorLog log,
        ICoordinatorTopics topics,
        IShareStatePersister shareState,
        ICoordinatorEvents events,
        TimeProvider time,
        IEntropy entropy,
        IReadOnlyList<IMailbox> mailboxes,
        IMailbox loader,
        IMailbox jobs)
    {
        _options = options;
        _log = log;
        _topics = topics;
        _shareState = shareState;
        _time = time;
        _deletions = new RecentDeletions(topics);
        _dropped =
        [
            .. Enumerable.Range(0, options.OffsetsTopicPartitions).Select(partition => new DroppedOffsets(
                partition, _deletions, options.StartedAtMs, options.LogEndsAtStart.GetValueOrDefault(partition))),
        ];
        _drivers = new(mailboxes.Select(mailbox =>
        {
            var settings = new CoordinatorSettings<GroupShard>(
                "__consumer_offsets",
                log,
                context => new GroupShard(
                    context, options, topics, entropy, Counters, events, _dropped[context.Partition]),
                options.Codecs,
                options.OffsetsCommitTimeout,
                RuntimeCounters,
                events);
            var runtime = new CoordinatorRuntime<GroupShard>(settings, options.OffsetsTopicPartitions, time.Monotonic);
            var loaders = new CoordinatorLoader<GroupShard>[Math.Max(1, options.ParallelLoads / mailboxes.Count)];
            for (int i = 0; i < loaders.Length; i++)
            {
                loaders[i] = new CoordinatorLoader<GroupShard>(settings, options.OffsetsLoadBufferBytesMax);
            }

            return new CoordinatorDriver<GroupShard>(runtime, time, mailbox, loader, jobs, loaders);
        }));
    }

    public GroupCounters Counters { get; } = new();

    public CoordinatorCounters RuntimeCounters { get; } = new();

    /// <summary>True from the deletion of a topic until the removal of its offsets is appended.</summary>
    public bool IsRemovingOffsets => Volatile.Read(ref _pendingRemovals) > 0;

    /// <summary>The state of a loaded partition. Only from the mailbox.</summary>
    internal GroupShard? Shard(int partition) => _drivers.Of(partition).Shard(partition);

    /// <summary>
    /// Starts serving. Before that, and after <see cref="Stop"/>, requests fail with COORDINATOR_NOT_AVAILABLE.
    /// </summary>
    public void Start() => _drivers.Start();

    /// <summary>Answers all waiting requests with NOT_COORDINATOR and unloads all partitions.</summary>
    public void Stop() => _drivers.Stop();

    public int PartitionCount => _options.OffsetsTopicPartitions;

    /// <summary><c>offsets.commit.timeout.ms</c>: how long a commit may wait until it is replicated.</summary>
    public TimeSpan CommitTimeout => _options.OffsetsCommitTimeout;

    /// <summary>The partition of <c>__consumer_offsets</c> whose leader coordinates the group.</summary>
    public int PartitionFor(string groupId) => GroupPartition.Of(groupId, _options.OffsetsTopicPartitions);

    public void OnLeadershipGained(int partition, LeaderEpoch epoch) =>
        _drivers.Of(partition).OnLeadershipGained(partition, epoch);

    public void OnLeadershipLost(int partition, LeaderEpoch epoch)
    {
        _drivers.Of(partition).OnLeadershipLost(partition, epoch);
        _drivers.Of(partition).Submit(new LeadershipLostItem(_dropped[partition]));
    }

    public void OnDeleted() => _drivers.OnDeleted();

    public void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark) =>
        _drivers.Of(partition).OnHighWatermark(partition, epoch, highWatermark);

    /// <summary>Topics, partitions or replicas have changed: consumer groups must check their assignments.</summary>
    public void OnTopicsChanged()
    {
        for (int i = 0; i < _options.OffsetsTopicPartitions; i++)
        {
            _drivers.Submit(new TopicsChangedCall(i));
        }
    }

    /// <summary>Deletes the committed offsets of deleted topics.</summary>
    public void OnTopicsDeleted(IReadOnlyList<DeletedTopic> topics) =>
        OnTopicsDeleted(topics, ReadOnlyDictionary<int, long>.Empty);

    /// <summary>The same, with what identifies their offsets in partitions that this node leads only later.</summary>
    /// <param name="topics">The deleted topics.</param>
    /// <param name="earlierEpochEnds">
    /// By partition of <c>__consumer_offsets</c>, the end of the records whose leader was replaced before the deletion.
    /// </param>
    public void OnTopicsDeleted(IReadOnlyList<DeletedTopic> topics, IReadOnlyDictionary<int, long> earlierEpochEnds)
    {
        // First, so that a load either finds them or ends before the call.
        long nowMs = _time.UnixMilliseconds;
        _deletions.Add(topics.Select(topic => new RecentDeletion(topic, nowMs, earlierEpochEnds)));
        for (int i = 0; i < _options.OffsetsTopicPartitions; i++)
        {
            DroppedOffsets dropped = _dropped[i];
            Interlocked.Increment(ref _pendingRemovals);
            _drivers.Submit(new DropTopicsCall(i, topics, () => dropped.Postpone(topics, _time.UnixMilliseconds)));
            _drivers.Of(i).Submit(new ActionItem(() => Interlocked.Decrement(ref _pendingRemovals)));
        }
    }

    /// <summary>JoinGroup, versions 0 to 9. The response may have to wait for a whole rebalance.</summary>
    public void JoinGroup(JoinGroupRequest request, in RequestContext context, IReplyTo<JoinGroupResponse> replyTo) =>
        _drivers.Submit(new JoinGroupCall(PartitionFor(request.GroupId), request, context, _options, replyTo));

    /// <summary>SyncGroup, versions 0 to 5. The response may have to wait for the leader's assignment.</summary>
    public void SyncGroup(SyncGroupRequest request, in RequestContext context, IReplyTo<SyncGroupResponse> replyTo) =>
        _drivers.Submit(new SyncGroupCall(PartitionFor(request.GroupId), request, context, replyTo));

    /// <summary>Heartbeat and OffsetCommit; <paramref name="exchange"/> contains the request.</summary>
    public void Submit(GroupExchange exchange, IReplyTo<ErrorCode> replyTo)
    {
        CoordinatorCall<GroupShard> call = exchange.Begin(
            GroupPartition.Of(exchange.Claim.GroupId, _options.OffsetsTopicPartitions), _topics, replyTo);
        if (_options.MustStay())
        {
            // A hanging disk would block the caller's thread, and with it the news of deleted topics.
            _drivers.Submit(call);
        }
        else
        {
            _drivers.SubmitShort(call);
        }
    }

    /// <summary>ConsumerGroupHeartbeat, versions 0 and 1.</summary>
    public void ConsumerGroupHeartbeat(
        ConsumerGroupHeartbeatRequest request,
        in RequestContext context,
        IReplyTo<ConsumerGroupHeartbeatResponse> replyTo) =>
        _drivers.Submit(new ConsumerGroupHeartbeatCall(
            PartitionFor(request.GroupId), request, context, _options, replyTo));

    /// <summary>ConsumerGroupDescribe, versions 0 and 1.</summary>
    public void DescribeConsumerGroups(
        ConsumerGroupDescribeRequest request, IReplyTo<ConsumerGroupDescribeResponse> replyTo) => Describe(
            request.GroupIds,
            static response => response.Groups,
            static (shard, groupId) => shard.Kinds.Consumers.Queries.Describe(groupId),
            static (groupId, error) => new() { GroupId = groupId, ErrorCode = (short)error },
            replyTo);

    /// <summary>LeaveGroup, versions 0 to 5.</summary>
    public void LeaveGroup(
        LeaveGroupRequest request, in RequestContext context, IReplyTo<LeaveGroupResponse> replyTo) =>
        _drivers.Submit(new LeaveGroupCall(PartitionFor(request.GroupId), request, context, replyTo));

    /// <summary>
    /// TxnOffsetCommit, versions 0 to 6. The offsets become effective when the transaction is committed.
    /// </summary>
    /// <param name="claim">Obtained from the log, and then confirmed by the transaction coordinator.</param>
    public void CommitInTransaction(
        TxnOffsetCommitRequest request,
        in RequestContext context,
        in TransactionClaim claim,
        IReplyTo<TxnOffsetCommitResponse> replyTo) =>
        _drivers.Submit(new TxnOffsetCommitCall(
            PartitionFor(request.GroupId), request, context, claim, _topics, replyTo));

    /// <summary>The response to a TxnOffsetCommit that fails before it reaches the coordinator.</summary>
    /// <param name="error">The error of the log or of the transaction coordinator.</param>
    public static TxnOffsetCommitResponse Refuse(TxnOffsetCommitRequest request, short apiVersion, ErrorCode error) =>
        TransactionalCommits.Refusal(request, apiVersion, CoordinatorErrors.FromLog(error));

    /// <summary>
    /// Writes the marker that ends a producer's transaction to a partition of <c>__consumer_offsets</c>. Answered when
    /// the marker is replicated.
    /// </summary>
    /// <param name="raisesEpoch">See <see cref="TransactionClaim"/>.</param>
    public void EndTransaction(
        int partition,
        ProducerIdAndEpoch producer,
        bool isCommit,
        int coordinatorEpoch,
        bool raisesEpoch,
        IReplyTo<ErrorCode> replyTo)
    {
        var ended = new CoordinatorTransaction(
            producer,
            TransactionClaim.Marker(raisesEpoch),
            isCommit ? ControlRecordType.Commit : ControlRecordType.Abort,
            coordinatorEpoch);
        _drivers.Submit(new EndTransactionCall(partition, ended, replyTo));
    }

    /// <summary>OffsetFetch, versions 1 to 10.</summary>
    public void FetchOffsets(
        OffsetFetchRequest request, in RequestContext context, IReplyTo<OffsetFetchResponse> replyTo) =>
        new OffsetFetchCall(_drivers, _log, _options.OffsetsTopicPartitions, request, context, _topics, replyTo)
        {
            MayMissDeletions = _options.MayMissDeletions,
            PendingDeletions = _options.PendingDeletions,
        }.Submit();

    /// <summary>The offsets for which an OffsetFetch with RequireStable waits. Calls back on the mailbox.</summary>
    public void FindPendingOffsets(string groupId, Action<IReadOnlyList<PendingOffset>> done) =>
        _drivers.Submit(new PendingOffsetsCall(PartitionFor(groupId), groupId, done));

    /// <summary>OffsetDelete, version 0.</summary>
    public void DeleteOffsets(
        OffsetDeleteRequest request, in RequestContext context, IReplyTo<OffsetDeleteResponse> replyTo) =>
        _drivers.Submit(new OffsetDeleteCall(PartitionFor(request.GroupId), request, context, _topics, replyTo));

    /// <summary>ListGroups, versions 0 to 5: the groups that this node coordinates.</summary>
    public void ListGroups(ListGroupsRequest request, IReplyTo<ListGroupsResponse> replyTo) =>
        new ListGroupsCall(_drivers, _options.OffsetsTopicPartitions, request, replyTo).Submit();

    /// <summary>DescribeGroups, versions 0 to 6.</summary>
    public void DescribeGroups(
        DescribeGroupsRequest request, in RequestContext context, IReplyTo<DescribeGroupsResponse> replyTo) =>
        new DescribeGroupsCall(
            _drivers, _options.OffsetsTopicPartitions, request, context, replyTo).Submit();

    /// <summary>DeleteGroups, versions 0 to 3: deletes groups without members, with their offsets.</summary>
    public void DeleteGroups(DeleteGroupsRequest request, IReplyTo<DeleteGroupsResponse> replyTo) =>
        new DeleteGroupsCall(_drivers, _options.OffsetsTopicPartitions, request, _shareState, replyTo).Submit();

    private void Describe<TResponse, TDescribed>(
        List<string> groupIds,
        Func<TResponse, List<TDescribed>> entries,
        Func<GroupShard, string, TDescribed> describe,
        Func<string, ErrorCode, TDescribed> failed,
        IReplyTo<TResponse> replyTo)
        where TResponse : new()
    {
        var response = new TResponse();
        new DescribeEpochGroupsCall<TResponse, TDescribed>(
            _drivers, PartitionCount, groupIds, response, entries(response), describe, failed, replyTo).Submit();
    }

    private sealed class LeadershipLostItem(DroppedOffsets dropped) : WorkItem
    {
        public override void Run() => dropped.OnLeadershipLost();
    }
}
