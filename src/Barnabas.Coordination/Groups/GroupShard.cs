using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>One partition of <c>__consumer_offsets</c>: groups of all kinds, and their committed offsets.</summary>
internal sealed class GroupShard : ICoordinatorShard
{
    private static readonly TimeSpan DropRetryInterval = TimeSpan.FromSeconds(5);

    private readonly GroupCoordinatorOptions _options;
    private readonly SnapshotRegistry _registry;
    private readonly CoordinatorTimers _timers;
    private readonly GroupCounters _counters;
    private readonly GroupCounters _total;
    private readonly ICoordinatorEvents _events;
    private readonly GroupDirectory _groups;
    private readonly OffsetStore _offsets;
    private readonly TransactionalOffsets _transactional;
    private readonly SubscribedTopics _subscribed;
    private readonly ExpiryTimer _expiry;
    private readonly OffsetReplay _offsetReplay;
    private readonly DroppedOffsets _dropped;
    private readonly DropTimer _drop;

    public GroupShard(
        CoordinatorShardContext context,
        GroupCoordinatorOptions options,
        ICoordinatorTopics topics,
        IEntropy entropy,
        GroupCounters total,
        ICoordinatorEvents events,
        DroppedOffsets dropped)
    {
        _options = options;
        _registry = context.Registry;
        _timers = context.Timers;
        _total = total;
        _events = events;
        var counters = new GroupCounters();
        _counters = counters;
        _groups = new GroupDirectory(context.Registry, counters, options.Offers);
        _offsets = new OffsetStore(context.Registry, counters);
        _offsetReplay = new OffsetReplay(_groups, _offsets);
        _transactional = new TransactionalOffsets(_offsets);
        LastRebalances last = new(_groups, options.Rebalanced);
        var rebalances = new Rebalances(_groups, options, _timers, last, counters, events);
        _expiry = new ExpiryTimer(this);
        _dropped = dropped;
        _drop = new DropTimer(this);
        _subscribed = new SubscribedTopics(topics);
        var epochs = new GroupEpochs(_subscribed, last, counters, events);
        Kinds = new GroupKinds(
            new(context, options, _groups, topics, _subscribed, epochs, last, entropy, counters, events), rebalances);
        Joins = new GroupJoins(_groups, options, rebalances, Kinds.Consumers.ClassicJoins, entropy);
        Syncs = new GroupSyncs(_groups, rebalances, Kinds.Consumers.ClassicRequests);
        Memberships = new GroupMemberships(_groups, rebalances, Kinds.Consumers.ClassicRequests);
        Commits = new OffsetCommits(_groups, _offsets, _transactional, rebalances, options, counters);
        TransactionalCommits = new TransactionalCommits(_groups, options, counters);
        Fetches = new OffsetFetches(_groups, _offsets, _transactional, _dropped, topics);
        Expiry = new OffsetExpiry(_groups, _offsets, _transactional, options, counters);
        Queries = new GroupQueries(_groups, _offsets, _transactional, last, counters);
    }

    public CoordinatorRecordCodec Codec => CoordinatorRecordCodec.Group;

    public GroupJoins Joins { get; }

    public GroupSyncs Syncs { get; }

    public GroupMemberships Memberships { get; }

    public OffsetCommits Commits { get; }

    public TransactionalCommits TransactionalCommits { get; }

    public OffsetFetches Fetches { get; }

    public OffsetExpiry Expiry { get; }

    public GroupQueries Queries { get; }

    public GroupKinds Kinds { get; }

    public GroupDirectory Groups => _groups;

    public List<PendingOffset> PendingOffsetsOf(string groupId) => _transactional.Of(groupId);

    public bool Serves(short recordType) =>
        recordType is GroupRecords.LegacyOffsetCommitType or GroupRecords.OffsetCommitType
        || GroupKinds.OfRecord(recordType) is not null;

    public bool TryReplayInPlace(in RecordReader records) => _offsetReplay.TryReplay(records);

    public void Replay(Offset offset, CoordinatorRecord record)
    {
        _offsetReplay.Forget();
        switch (record.Key)
        {
            case OffsetCommitKey key:
                ReplayOffset(offset, key.Group, key.Topic, key.Partition, record.Value?.Message switch
                {
                    OffsetCommitValue value => CommittedOffset.From(
                        offset, value, record.TopicHint, _offsets.Find(key.Group, key.Topic, key.Partition)),
                    _ => null,
                });
                break;
            case LegacyOffsetCommitKey key:
                ReplayOffset(offset, key.Group, key.Topic, key.Partition, record.Value?.Message switch
                {
                    LegacyOffsetCommitValue value => CommittedOffset.From(offset, value),
                    _ => null,
                });
                break;
            default:
                Kinds.Of(GroupKinds.OfRecord(record.Key.RecordType)!.Value).Replay(record);
                break;
        }
    }

    public void ReplayTransactional(Offset offset, long producerId, CoordinatorRecord record)
    {
        if (record.Key is not OffsetCommitKey key)
        {
            // Transactions only contain offsets. Other records are treated as normal ones.
            Replay(offset, record);
            return;
        }

        _transactional.Add(offset, producerId, key, (OffsetCommitValue?)record.Value?.Message, record.TopicHint);
        _groups.FindOrCreate(key.Group);
    }

    public void ReplayEndOfTransaction(long producerId, bool committed)
    {
        foreach (string groupId in _transactional.End(producerId, committed))
        {
            _groups.FindOrCreate(groupId);
        }
    }

    /// <summary>
    /// Topics have changed in a way that affects assignments, which groups check with their next heartbeat.
    /// </summary>
    public void OnTopicsChanged()
    {
        _subscribed.OnTopicsChanged();
        Kinds.Consumers.OnTopicsChanged();
    }

    /// <summary>Offsets without a topic id are hidden until their tombstones are committed.</summary>
    /// <param name="committed">The snapshot that readers see.</param>
    public CoordinatorResult DropTopics(IReadOnlyList<DeletedTopic> topics, CoordinatorTime now, long committed)
    {
        bool lacksIds = _dropped.Add(topics, _offsets, _transactional);
        long logEnd = _registry.NewestUpTo(SnapshotRegistry.Latest);
        if (committed != logEnd)
        {
            _dropped.HideBefore(logEnd, topics);
        }

        ArmDrop(now.Monotonic + DropRetryInterval);
        List<CoordinatorRecord> records = Expiry.DropTopics(topics);
        Kinds.SharesIfUsed?.Changes.DropTopics(topics, records);
        // Without ids only the tombstones keep the offsets from a new topic after a restart. So, as in Kafka 3.9, they
        // are appended although they cannot be committed yet. The next reader may also ignore ids.
        bool isUrgent = lacksIds || !_options.StoresTopicIds || _options.MustStay();
        return CoordinatorResult.Write(records) with { IgnoresMinInSync = isUrgent };
    }

    public void OnReplayed()
    {
        _offsetReplay.Trim();
        _offsets.TrimExcess();
    }

    public void OnLoaded(CoordinatorTime now)
    {
        _counters.AddTo(_total);
        foreach (Group group in _groups.Sorted())
        {
            Kinds.Of(group.Kind).Resume(group, now);
            if (_groups.IsReserved(group))
            {
                _events.GroupIdReserved(group.Id, group.TypeName);
            }
        }

        ArmExpiry(now);
        _dropped.OnLoaded(_offsets, _transactional);
        ArmDrop(now.Monotonic);
    }

    public void OnUnloaded(ErrorCode error)
    {
        _timers.Disarm(_expiry);
        _timers.Disarm(_drop);
        Kinds.OnUnloaded(error);
        foreach (Group group in _groups.Sorted())
        {
            group.CountIn(_counters, -1);
        }

        _counters.CountOffset(-_offsets.Count);
    }

    private void ReplayOffset(Offset offset, string groupId, string topic, int partition, CommittedOffset? committed)
    {
        if (committed is not { } present)
        {
            Fetches.OnTombstone(offset, groupId, topic, partition);
            _offsets.Remove(groupId, topic, partition);
            _transactional.Forget(groupId, topic, partition);
            return;
        }

        _groups.FindOrCreate(groupId);
        _offsets.Put(groupId, topic, partition, present);
    }

    private void ArmExpiry(CoordinatorTime now) =>
        _timers.Arm(_expiry, now.Monotonic + _options.OffsetsRetentionCheckInterval);

    private void ArmDrop(MonotonicTime deadline)
    {
        if (!_dropped.IsEmpty && !_drop.IsArmed)
        {
            _timers.Arm(_drop, deadline);
        }
    }

    private sealed class DropTimer(GroupShard shard) : CoordinatorTimer
    {
        public override CoordinatorResult Expire(CoordinatorTime now)
        {
            CoordinatorResult result = shard._dropped.Remove(shard._offsets, shard._transactional);
            shard.ArmDrop(now.Monotonic + DropRetryInterval);
            return result with { IgnoresMinInSync = true };
        }
    }

    private sealed class ExpiryTimer(GroupShard shard) : CoordinatorTimer
    {
        public override CoordinatorResult Expire(CoordinatorTime now)
        {
            shard.ArmExpiry(now);
            return CoordinatorResult.Write(shard.Expiry.Expire(now));
        }
    }
}
