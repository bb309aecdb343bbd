using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Replication;

/// <summary>
/// A replica of a partition on this broker: its log, its state as leader or follower, and the requests that wait for
/// it. Appends take a short lock, reads take none.
/// </summary>
/// <remarks>
/// Invariants, under the lock: log start offset &lt;= high watermark &lt;= log end offset; the high watermark decreases
/// only if the log is truncated below it.
/// </remarks>
public sealed partial class Partition
{
    private readonly BrokerStandings _brokers;
    private readonly Replica _replica;
    private volatile bool _isThrottledAsLeader;
    private volatile bool _isThrottledAsFollower;
    private volatile SchemaRules? _schemaRules;
    private long _lag;

    private Partition(
        TopicPartition id, Uuid topicId, BrokerStandings brokers, PartitionLog? log, string? offlineReason)
    {
        Id = id;
        TopicId = topicId;
        _brokers = brokers;
        _replica = new Replica(log);
        Leader = new LeaderReplica(new TopicIdPartition(topicId, id.Partition), _replica, brokers);
        Follower = new FollowerReplica(_replica);
        OfflineReason = offlineReason;
    }

    public TopicPartition Id { get; }

    public Uuid TopicId { get; }

    public RefusedAppends RefusedAppends { get; } = new();

    public FirstBatches FirstBatches { get; } = new();

    /// <summary>Null until it has been added there.</summary>
    public LocalTopic? Topic { get; internal set; }

    public ClientTraffic Traffic { get; } = new();

    /// <summary>
    /// For reading; all changes go through this partition. Must not be used while <see cref="IsOnline"/> is false.
    /// After a move to another log directory this is another log with the same records, to which the previous one
    /// redirects its readers.
    /// </summary>
    public PartitionLog Log => _replica.Log;

    /// <summary>False if the log could not be opened: all requests fail with KAFKA_STORAGE_ERROR.</summary>
    public bool IsOnline => _replica.HasLog;

    /// <summary>
    /// True if the log failed after it was opened, together with its directory: all requests fail with
    /// KAFKA_STORAGE_ERROR.
    /// </summary>
    public bool HasFailed => IsOnline && Log.Failure is not null;

    /// <summary>Why the log could not be opened; null if it could.</summary>
    public string? OfflineReason { get; }

    /// <summary><c>min.insync.replicas</c> of the topic.</summary>
    public int MinInSyncReplicas
    {
        get => Leader.MinInSyncReplicas;
        set => Leader.MinInSyncReplicas = value;
    }

    /// <summary>What the topic requires of the records of clients; null if they need no schema.</summary>
    public SchemaRules? SchemaRules
    {
        get => _schemaRules;
        set => _schemaRules = value;
    }

    /// <summary>What followers that are not in sync are sent of it counts for a quota (KIP-73).</summary>
    public bool IsThrottledAsLeader
    {
        get => _isThrottledAsLeader;
        set => _isThrottledAsLeader = value;
    }

    /// <summary>What this broker fetches for it counts for a quota while it is not in sync.</summary>
    public bool IsThrottledAsFollower
    {
        get => _isThrottledAsFollower;
        set => _isThrottledAsFollower = value;
    }

    /// <summary>
    /// How many of the records that were committed at the leader's last response this follower did not have after it; 0
    /// for a leader. Several fetchers may follow a partition at the same time.
    /// </summary>
    public long Lag
    {
        get => Volatile.Read(ref _lag);
        internal set => Volatile.Write(ref _lag, value);
    }

    /// <summary>The newest state; one consistent object.</summary>
    public PartitionLeadership Leadership => _replica.Leadership;

    /// <summary>
    /// The partition was deleted or moved away, and this object will not be used again; look it up to find a new one.
    /// </summary>
    public bool IsRetired => _replica.IsRetired;

    /// <summary>True for an online follower that has left the ISR and cannot store new records.</summary>
    public bool CannotCatchUp =>
        Leadership is { IsLocal: false } state && Log.IsUnwritable && !state.InSyncReplicas.Contains(_brokers.Self);

    /// <summary>The followers, the ISR and the high watermark, while this broker leads the partition.</summary>
    public LeaderReplica Leader { get; }

    /// <summary>What a fetcher does with this partition while another broker leads it.</summary>
    public FollowerReplica Follower { get; }

    /// <summary>Only for a log that has records in remote storage.</summary>
    public IRemoteReads Remote => _brokers.RemoteReads!;

    private PendingChange Pending =>
        Leadership.IsLocal ? _brokers.PendingChangeOf(new TopicIdPartition(TopicId, Id.Partition)) : PendingChange.None;

    public static Partition Online(TopicPartition id, Uuid topicId, BrokerStandings brokers, PartitionLog log) =>
        new(id, topicId, brokers, log, null);

    public static Partition Offline(TopicPartition id, Uuid topicId, BrokerStandings brokers, string reason) =>
        new(id, topicId, brokers, null, reason);

    /// <summary>
    /// Checks whether this broker can serve a client whose leader epoch is <paramref name="clientEpoch"/>
    /// (<see cref="LeaderEpoch.None"/> if it has none).
    /// </summary>
    /// <param name="mayFollow">True if a follower can serve the client, too (KIP-392).</param>
    public ErrorCode CheckServing(LeaderEpoch clientEpoch, bool mayFollow = false)
    {
        if (IsRetired)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        return !IsOnline || HasFailed ? ErrorCode.KafkaStorageError
            : _brokers.IsStalled && !Leader.IsOnlyInSync() ? ErrorCode.NotLeaderOrFollower
            : Leadership.Check(clientEpoch, mayFollow);
    }

    /// <summary>
    /// Appends records from a client or from a coordinator of this broker; the bytes are modified in place. With
    /// <paramref name="needsMinInSync"/> (acks=all) this fails if there are too few in-sync replicas. A
    /// <paramref name="budget"/> limits how far a compressed batch may expand on this thread.
    /// </summary>
    public AppendResult AppendAsLeader(
        Span<byte> records,
        AppendOrigin origin,
        bool needsMinInSync,
        long nowMs,
        in TransactionClaim claim = default,
        ExpansionBudget? budget = null,
        RecordInspector? inspector = null,
        IBlockingCaller? caller = null) =>
        Append(records, null, origin, needsMinInSync, nowMs, claim, budget, inspector, caller);

    /// <summary>
    /// Like <c>AppendAsLeader</c>, but fails unless <paramref name="epoch"/> is the current one: a coordinator
    /// must not write state of an earlier leadership.
    /// </summary>
    public AppendResult AppendInEpoch(
        Span<byte> records, LeaderEpoch epoch, AppendOrigin origin, long nowMs, in TransactionClaim claim = default) =>
        Append(records, epoch, origin, needsMinInSync: true, nowMs, claim, budget: null, inspector: null, caller: null);

    /// <summary>Like <see cref="AppendInEpoch"/>, also with too few in-sync replicas or during a stall.</summary>
    public AppendResult AppendIgnoringMinInSync(
        Span<byte> records, LeaderEpoch epoch, AppendOrigin origin, long nowMs) =>
        Append(records, epoch, origin, needsMinInSync: false, nowMs, default, null, null, null);

    /// <summary>
    /// A producer is about to write records of a transaction; see <see cref="PartitionLog.BeginVerification"/>.
    /// </summary>
    public ErrorCode BeginVerification(
        ProducerIdAndEpoch producer, int sequence, bool addsPartition, long nowMs, out TransactionClaim claim)
    {
        claim = default;
        ErrorCode error = CheckServing(LeaderEpoch.None);
        if (error != ErrorCode.None)
        {
            return error;
        }

        using (_replica.Enter())
        {
            return Log.BeginVerification(producer, sequence, addsPartition, nowMs, out claim);
        }
    }

    /// <summary>
    /// Deletes the records before an offset, as the leader (KIP-107). Fails for topics that are only compacted.
    /// </summary>
    /// <param name="offset"><see cref="Offset.None"/> means the high watermark.</param>
    /// <param name="logStart">The new log start offset; None after an error.</param>
    public ErrorCode DeleteRecords(Offset offset, out Offset logStart)
    {
        logStart = Offset.None;
        ErrorCode error = CheckServing(LeaderEpoch.None);
        if (error != ErrorCode.None)
        {
            return error;
        }

        // The caller would wait for the disk, too, since the new start has to be stored.
        if (Log.Hangs || !_replica.TryEnterUnlessHanging(out Lock.Scope gate))
        {
            return ErrorCode.KafkaStorageError;
        }

        using (gate)
        {
            if (!Leadership.IsLocal)
            {
                return ErrorCode.NotLeaderOrFollower;
            }

            if (Log.Config is { CleanupDelete: false, Append.IsCompacted: true })
            {
                return ErrorCode.PolicyViolation;
            }

            Offset before = offset == Offset.None ? Log.HighWatermark : offset;
            error = before < Offset.Zero ? ErrorCode.OffsetOutOfRange : Log.AdvanceLogStartOffset(before);
            if (error == ErrorCode.None)
            {
                logStart = Log.LogStartOffset;
            }
        }

        NotifyWaiters();
        return error;
    }

    /// <summary>Gives up remote records before an offset, if this broker still leads in the epoch.</summary>
    public void ExpireRemote(Offset before, LeaderEpoch epoch)
    {
        using (_replica.Enter())
        {
            if (Leadership.Check(epoch) == ErrorCode.None)
            {
                Log.AdvanceLogStartOffset(before);
            }
        }

        NotifyWaiters();
    }

    /// <summary>The topic's configuration has changed. Only from the mailbox that applies metadata.</summary>
    public void Configure(LogConfig config) => _replica.Configure(config);

    /// <summary>The idempotent producers that are remembered, in order of their ids.</summary>
    public List<ActiveProducer> ListProducers()
    {
        using (_replica.Enter())
        {
            return Log.ListProducers();
        }
    }

    /// <summary>Like <see cref="ListProducers"/>, but null instead of waiting for a disk that hangs.</summary>
    public List<ActiveProducer>? TryListProducers()
    {
        if (!_replica.TryEnterUnlessHanging(out Lock.Scope gate))
        {
            return null;
        }

        using (gate)
        {
            return Log.ListProducers();
        }
    }

    /// <summary>
    /// True if the last record of the oldest open transaction is from before this time (KIP-664). False while an
    /// append is blocked, so that metrics do not wait for it.
    /// </summary>
    public bool HasOpenTransactionSince(long timestampMs)
    {
        // Without the lock, because it holds for nearly all partitions.
        if (!IsOnline || Log.LastStableOffset == Log.HighWatermark || !_replica.TryEnter(out Lock.Scope gate))
        {
            return false;
        }

        using (gate)
        {
            return Log.OldestTransactionTimestamp < timestampMs;
        }
    }

    /// <summary>See <see cref="Replica.TryReplaceLog"/>.</summary>
    internal bool TryReplaceLog(Func<PartitionLog, PartitionLog?> replace) => _replica.TryReplaceLog(replace);

    /// <summary>The end of what a reader may see, exclusive.</summary>
    public Offset ReadLimit(FetchIsolation isolation) => isolation switch
    {
        FetchIsolation.LogEnd => Log.LogEndOffset,
        FetchIsolation.Committed => Log.LastStableOffset,
        _ => Log.HighWatermark,
    };

    /// <summary>
    /// Applies the leadership from new metadata; outdated ones are ignored. Only from the mailbox that applies
    /// metadata, when the shared <see cref="BrokerStandings"/> contain the same image.
    /// </summary>
    public void Apply(PartitionLeadership leadership, MonotonicTime now)
    {
        if (!IsOnline)
        {
            _replica.Leadership = leadership;
            return;
        }

        if (leadership.Repeats(Leadership))
        {
            // A controller in ZooKeeper mode may send all states again, and a hanging disk may hold the lock.
            return;
        }

        using (_replica.Enter())
        {
            if (IsRetired || leadership.PartitionEpoch < Leadership.PartitionEpoch)
            {
                return;
            }

            FirstBatches.OnLeadership(Leadership, leadership, now);
            RefusedAppends.OnLeadership(Leadership, leadership, now);
            Leader.Apply(leadership, now);
            if (leadership.IsLocal)
            {
                // Otherwise a throttle could hold it back when it follows again, although it is in sync.
                Lag = 0;
            }

            // Last, because readers take no lock.
            _replica.Leadership = leadership;
        }

        NotifyWaiters();
    }

    /// <summary>See <see cref="BrokerStandings.IsFenced"/>. To be asked after the records were read.</summary>
    public bool IsFenced(BrokerId follower) => _brokers.IsFenced(follower);

    /// <summary>
    /// True if the result of an append with acks=all is known: with <see cref="ErrorCode.None"/> the records are
    /// committed.
    /// </summary>
    public bool IsDecided(in AppendResult appended, out ErrorCode error)
    {
        // The high watermark is read first: if the leadership that is read afterwards is that of the append, it was so
        // then, too.
        bool isReached = Log.HighWatermark > appended.LastOffset;
        PartitionLeadership leadership = Leadership;
        error = ErrorCode.None;
        if (!leadership.IsLocal
            || (leadership.Epoch != appended.LeaderEpoch
                && Log.LeaderEpochs.EpochAt(appended.LastOffset) != appended.LeaderEpoch))
        {
            // There is or was another leader, which may have truncated the records: the producer asks the current
            // leader.
            error = ErrorCode.NotLeaderOrFollower;
            return true;
        }

        if (isReached && leadership.InSyncReplicas.Length < leadership.EffectiveMinInSync(MinInSyncReplicas))
        {
            error = ErrorCode.NotEnoughReplicasAfterAppend;
        }

        return isReached;
    }

    /// <summary>Stops serving; waiting requests check again and find no leader.</summary>
    public void Retire()
    {
        _replica.Retire();
        if (IsOnline)
        {
            using (_replica.Enter())
            {
                Leader.Retire();
                _replica.Leadership = PartitionLeadership.Unknown;
            }
        }

        NotifyWaiters();
    }

    /// <summary>False if another broker may be the leader already, which this one would not know.</summary>
    public bool IsConfirmed(MonotonicTime now) =>
        _brokers.IsConfirmed(now)
        && (_brokers.WitnessedUntil > now || Leader.IsOnlyInSync())
        && !Leader.MayBeReassigned()
        && Pending == PendingChange.None;

    /// <summary>False while acks=1 waits for the followers, because one of them may lead already (I-58).</summary>
    public bool AcknowledgesAlone() =>
        (_brokers.AcknowledgesAlone() || Leader.IsOnlyInSync()) && Pending == PendingChange.None;

    /// <summary>
    /// The answer to a client whose offset or sequence is ahead of this log: <paramref name="error"/>, which makes it
    /// start over or give up. If this broker may have been replaced without knowing it, a new leader may have what is
    /// missing here, and the client has to look for that.
    /// </summary>
    public ErrorCode RefuseAsLeader(ErrorCode error, MonotonicTime now) =>
        IsConfirmed(now) && (!_brokers.IsYielding(this) || Leader.IsOnlyInSync())
            ? error
            : ErrorCode.NotLeaderOrFollower;

    /// <summary>True once all below <paramref name="end"/> is on the device.</summary>
    public bool IsFlushed(Offset end) => Log.RecoveryPoint >= end;

    /// <summary>Makes waiting requests check the partition again.</summary>
    public void NotifyWaiters() => _replica.NotifyWaiters();

    public void Add(PartitionWaiter waiter) => _replica.Add(waiter, this);

    public void Remove(PartitionWaiter waiter) => _replica.Remove(waiter);

    /// <returns>Null if nothing that can be seen without the lock prevents an append.</returns>
    private AppendResult? CheckWritable(bool ignoresStall)
    {
        if (!IsOnline || HasFailed)
        {
            // Checked before the leadership, which the controller takes away for this reason.
            return AppendResult.Refused(ErrorCode.KafkaStorageError, IsOnline ? Log.Failure : OfflineReason);
        }

        if (!Leadership.IsLocal || (!ignoresStall && WouldLoseRecords()))
        {
            // Also checked under the lock; but a follower that truncates its log holds that for as long as the device
            // takes.
            return AppendResult.Refused(ErrorCode.NotLeaderOrFollower, null);
        }

        if (_brokers.IsStalled && !ignoresStall)
        {
            return AppendResult.Refused(
                ErrorCode.KafkaStorageError, "The broker cannot follow the metadata, because a disk is full or hangs.");
        }

        return null;
    }

    /// <summary>A replaced leader with followers may append: it waits for them, and then names its successor.</summary>
    private bool WouldLoseRecords() => Pending switch
    {
        PendingChange.Deletion => true,
        PendingChange.Replacement => Leader.IsOnlyInSync(),
        _ => false,
    };

    /// <param name="onlyIn">The required leader epoch; null for any.</param>
    private AppendResult Append(
        Span<byte> records,
        LeaderEpoch? onlyIn,
        AppendOrigin origin,
        bool needsMinInSync,
        long nowMs,
        in TransactionClaim claim,
        ExpansionBudget? budget,
        RecordInspector? inspector,
        IBlockingCaller? caller)
    {
        if (CheckWritable(ignoresStall: origin == AppendOrigin.Coordinator && !needsMinInSync) is { } refusal)
        {
            return refusal;
        }

        ValidationResult? validated = null;
        if (origin == AppendOrigin.Client)
        {
            using (new BlockingCall(caller))
            {
                Log.PrepareAppend(records);
            }

            validated = Log.Validate(records, nowMs, budget, inspector);
        }

        AppendResult result;
        // A refusal is noted in the budget, which other connections must not use before the caller has seen that.
        using (new BlockingCall(validated is { Error: ErrorCode.None } ? caller : null))
        using (_replica.EnterToAppend())
        {
            PartitionLeadership leadership = Leadership;
            if (!leadership.IsLocal || (onlyIn is { } epoch && epoch != leadership.Epoch))
            {
                return AppendResult.Refused(ErrorCode.NotLeaderOrFollower, null);
            }

            if (needsMinInSync && leadership.InSyncReplicas.Length < leadership.EffectiveMinInSync(MinInSyncReplicas))
            {
                return AppendResult.Refused(
                    ErrorCode.NotEnoughReplicas,
                    $"{Id} has {leadership.InSyncReplicas.Length} in-sync replicas and needs {MinInSyncReplicas}.");
            }

            if (Log.Config.Append.TimestampType == TimestampType.LogAppendTime)
            {
                // Under the lock, so that the times follow the order of the offsets.
                nowMs = _brokers.Time?.UnixMilliseconds ?? nowMs;
            }

            result = Log.AppendAsLeader(records, leadership.Epoch, origin, nowMs, claim, budget, validated);
            if (result.Error == ErrorCode.None)
            {
                Leader.AdvanceHighWatermark(leadership);
            }
        }

        if (result.Error == ErrorCode.None)
        {
            NotifyWaiters();
        }

        return result;
    }
}
