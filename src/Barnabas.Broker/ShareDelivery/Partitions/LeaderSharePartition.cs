using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Drives a <see cref="SharePartition"/> on the leader of its partition: loads it, gives it the log and the time,
/// stores its changes and wakes those who wait. From any thread: requests use it on their reactors, under its lock.
/// </summary>
/// <remarks>
/// States: loading → open → closed. It is closed when the leadership ends, when the coordinator fences it, and when
/// no session uses it and it is idle. A closed one delivers and confirms nothing (I-107), and is replaced by the next
/// fetch. Nothing is called under the lock but the core and the log; <see cref="Plan"/> decides what follows.
/// </remarks>
internal sealed class LeaderSharePartition : PartitionWaiter
{
    /// <summary>The pause after a failed load, write or dead letter.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>How often the state is read again while dead letters wait and no session uses it.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    /// <summary>A state that is not read or written within this time is reported.</summary>
    private static readonly TimeSpan SlowState = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly SharePartitionContext _context;
    private readonly IMailbox _mailbox;
    private readonly Action<LeaderSharePartition> _whenClosed;
    private readonly Action<ShareStateResult> _onWritten;
    private readonly ActionItem _turn;
    private readonly ActionTimer _timer;
    private readonly MonotonicTime _createdAt;
    private readonly ShareConfirmations _confirmations = new();
    private readonly DeadLetterOrder _deadLetterOrder = new(RetryDelay);

    private SharePartition? _core;
    private ShareDeliveryConfig _config;
    private volatile PartitionLeadership _leadership;
    private volatile ErrorCode _error;
    private int _stateEpoch;
    private DeadLetterDelay? _deadLetterDelay;
    private int _users = 1;
    private bool _isLoading;
    private bool _isSendingDeadLetters;
    private MonotonicTime _sendingSince;

    // The first attempt to read or write the state since the last success; Never if there was none.
    private MonotonicTime _stateRequestedAt;

    // The epoch with which the state was read. If this broker leads the next one too, the state is read again before
    // any further delivery, because the coordinator has to know the epochs of all delivered records (I-140).
    private LeaderEpoch _epoch;

    // A group without members can be reset or deleted, and only the coordinator knows of that.
    private StateCheck _check;
    private MonotonicTime _checkedAt;

    // A write that succeeds proves that no later leader had loaded the state when it began.
    private bool _needsProof;
    private MonotonicTime _writeBeganAt;
    private MonotonicTime _provenAt;

    private MonotonicTime _retryAt;
    private MonotonicTime _dueAt = MonotonicTime.Never;

    // The last read that has found nothing, although the log seemed to have more.
    private (long From, long Limit) _emptyRead = (-1, -1);
    private long _wakeAbove = long.MaxValue;
    private long _lockTimeouts;

    /// <summary>It begins with one user.</summary>
    /// <param name="mailbox">For its timer.</param>
    /// <param name="leadership">Of this broker.</param>
    public LeaderSharePartition(
        SharePartitionContext context,
        SharePartitionKey key,
        Partition partition,
        PartitionLeadership leadership,
        IMailbox mailbox,
        Action<LeaderSharePartition> whenClosed)
    {
        (_context, Key, Partition, _mailbox, _whenClosed) = (context, key, partition, mailbox, whenClosed);
        (_leadership, _epoch) = (leadership, leadership.Epoch);
        _config = context.Configs.Of(key.GroupId);
        _createdAt = _checkedAt = _stateRequestedAt = context.Time.Monotonic;
        _onWritten = OnWritten;
        _turn = new ActionItem(OnTurn);
        _timer = new ActionTimer(OnTurn);
    }

    private enum StateCheck
    {
        Done,
        Due,
        Reading,
    }

    public SharePartitionKey Key { get; }

    public Partition Partition { get; }

    public ShareWaiters Waiters { get; } = new();

    /// <summary>Why it was closed; None before.</summary>
    public ErrorCode Error => _error;

    public bool IsLoading => Volatile.Read(ref _core) is null && Error == ErrorCode.None;

    /// <summary>True if a fetch would probably find something. Takes no lock.</summary>
    public bool HasRecords => Partition.ReadLimit(_config.Isolation).Value > Volatile.Read(ref _wakeAbove);

    /// <summary>Where the next fetch reads; None if it would not.</summary>
    public Offset NextFetchOffset =>
        Volatile.Read(ref _wakeAbove) is var next and < long.MaxValue ? new Offset(next) : Offset.None;

    public SharePartitionFigures Figures
    {
        get
        {
            lock (_lock)
            {
                long inFlight = _core is null ? 0 : _core.EndOffset - _core.StartOffset;
                return new(Key.GroupId, Partition.Id, inFlight, _core?.RangeCount ?? 0, _lockTimeouts)
                {
                    DeadLetterDelay = _deadLetterDelay is null ? null : _deadLetterDelay with
                    {
                        Records = DeadLetterWriter.Count(_core!.ListDeadLetters()),
                        StopsDelivery = _core.IsBlockedByDeadLetters,
                    },
                };
            }
        }
    }

    private bool HasNewEpoch => _leadership.Epoch != _epoch;

    private bool MayBeOutdated => HasNewEpoch || _check != StateCheck.Done;

    /// <summary>What it waits for, other than the members of the group.</summary>
    public List<NodeReason> Reasons()
    {
        List<NodeReason> reasons = [];
        lock (_lock)
        {
            MonotonicTime now = _context.Time.Monotonic;
            if (_stateRequestedAt <= now && now - _stateRequestedAt >= SlowState)
            {
                reasons.Add(new(GroupReasonCodes.StateWaiting, "its share coordinator fails or does not respond"));
            }

            if (_core is { HasDeadLetters: true } core)
            {
                long ageMs = _isSendingDeadLetters ? (long)(now - _sendingSince).TotalMilliseconds : 0;
                reasons.Add(new(
                    core.IsBlockedByDeadLetters ? GroupReasonCodes.DeadLettersBlocking
                        : GroupReasonCodes.DeadLettersWaiting,
                    _deadLetterDelay is null ? "the write has not been acknowledged yet" : "the last write has failed")
                {
                    Detail = _deadLetterDelay?.Reason,
                    OtherTopic = _deadLetterDelay?.Topic ?? _config.DeadLetterTopic,
                    Count = DeadLetterWriter.Count(core.ListDeadLetters()),
                    AgeMs = _deadLetterDelay is null ? ageMs : -1,
                });
            }
        }

        return reasons.ConvertAll(reason =>
            reason with { Group = Key.GroupId, Topic = Partition.Id.Topic, Partition = Key.Partition });
    }

    public void Start()
    {
        Partition.Add(this);
        _mailbox.Post(_turn);
    }

    /// <summary>A session begins to use it. False if it is closed.</summary>
    public bool TryAddUser()
    {
        lock (_lock)
        {
            if (_users++ == 0)
            {
                _check = StateCheck.Due;
                _mailbox.Post(_turn);
            }

            return Error == ErrorCode.None;
        }
    }

    /// <param name="leavingMember">The member whose records are to be released; null to leave them locked.</param>
    public void RemoveUser(string? leavingMember) => Change(core =>
    {
        _users--;
        if (leavingMember is not null)
        {
            core?.Release(leavingMember);
        }
    });

    /// <summary>Acquires records for a member, and adds their offsets to <paramref name="acquired"/>.</summary>
    /// <param name="requestedAt">When the fetch has arrived.</param>
    public ShareRead Acquire(
        ShareDeliveryConfig config,
        in AcquireTerms terms,
        ShareReadLimits limits,
        MonotonicTime requestedAt,
        List<AcquiredRange> acquired)
    {
        MonotonicTime now = _context.Time.Monotonic;
        ShareRead read = default;
        Steps steps;
        lock (_lock)
        {
            bool wasOpen = Error == ErrorCode.None;
            if (Open(config) is { CanAcquire: true } core
                && !MayBeOutdated
                && Partition.ReadLimit(config.Isolation) is var limit
                && limit.Value > core.NextFetchOffset
                && MayDeliver(requestedAt, now))
            {
                long from = core.NextFetchOffset;
                ShareAcquisition taking = core.BeginAcquisition(in terms, now, acquired);
                read = ShareLogReader.Read(Partition.Log, config.Isolation, limit, limits, ref taking);
                taking.End();
                _context.Log.Stalls.OnRead(Key.GroupId, Partition, read.Error, read.IsCold, core.NextFetchOffset);
                if (read.Count > 0)
                {
                    RunAt(taking.LockExpiry);
                }
                else if (core.NextFetchOffset == from && read == default && limits.AtLeastOneBatch
                    && from >= Partition.Log.LogStartOffset.Value)
                {
                    _emptyRead = (from, limit.Value);
                }
            }

            steps = Plan(wasOpen, now);
            read = Error == ErrorCode.None ? read : new ShareRead(Error);
        }

        Take(steps, wakes: read.Count > 0);
        return read;
    }

    /// <summary>If the result awaits a write, its outcome is passed to the request under the given number.</summary>
    public AcknowledgeResult Acknowledge(
        ShareDeliveryConfig config,
        string member,
        ReadOnlySpan<AcknowledgedRange> ranges,
        MonotonicTime now,
        (IShareRequest Request, int Number) waiter)
    {
        AcknowledgeResult result;
        Steps steps;
        lock (_lock)
        {
            bool wasOpen = Error == ErrorCode.None;
            result = Open(config)?.Acknowledge(member, ranges, now)
                ?? (Error == ErrorCode.None ? LeaderSharePartitions.NothingHeld : new AcknowledgeResult(Error, null));
            if (result.AwaitsWrite)
            {
                _confirmations.Add(waiter);
            }

            if (result.Error == ErrorCode.None)
            {
                // A renewed lock ends earlier than before if the group's lock duration was lowered.
                RunAt(now + config.Partitions.LockDuration);
            }

            steps = Plan(wasOpen, now);
        }

        Take(steps, wakes: false);
        return result;
    }

    /// <summary>Wakes the first fetch if there is something for it.</summary>
    public void WakeIfReady()
    {
        if (HasRecords)
        {
            Waiters.WakeNext();
        }
    }

    public override void OnProgress()
    {
        if (!ReferenceEquals(Partition.Leadership, _leadership) || Partition.HasFailed)
        {
            _mailbox.Post(_turn);
        }
        else
        {
            WakeIfReady();
        }
    }

    /// <summary>The client's error if the state cannot be read or written; None if it is retried.</summary>
    private static ErrorCode FinalErrorOf(ErrorCode error) => error switch
    {
        ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch => ErrorCode.NotLeaderOrFollower,
        ErrorCode.UnknownTopicOrPartition => error,
        // The state was deleted, or the group has not initialized it.
        ErrorCode.InvalidRequest or ErrorCode.GroupIdNotFound => ErrorCode.UnknownServerError,
        _ => ErrorCode.None,
    };

    /// <summary>The core, unless it is not loaded or the leadership has ended. Under the lock.</summary>
    private SharePartition? Open(ShareDeliveryConfig config)
    {
        PartitionLeadership current = Partition.Leadership;
        if (Error == ErrorCode.None)
        {
            // If an epoch was missed, another broker may have led in between.
            _error = Partition.IsRetired ? ErrorCode.NotLeaderOrFollower
                : Partition.HasFailed ? ErrorCode.KafkaStorageError
                : !current.IsLocal || current.Epoch.Value > _leadership.Epoch.Value + 1 ? ErrorCode.NotLeaderOrFollower
                : ErrorCode.None;
        }

        (_leadership, _config) = (current, config);
        _core?.Config = config.Partitions;
        return Error == ErrorCode.None ? _core : null;
    }

    /// <summary>A broker that may have been replaced without knowing it asks the coordinator first (I-108).</summary>
    private bool MayDeliver(MonotonicTime requestedAt, MonotonicTime now)
    {
        bool may = requestedAt <= _provenAt || Partition.IsConfirmed(now);
        _needsProof |= !may;
        return may;
    }

    private void RunAt(MonotonicTime time)
    {
        if (time < _dueAt)
        {
            _dueAt = time;
            _mailbox.Post(_turn);
        }
    }

    private void RetryLater()
    {
        _retryAt = _context.Time.Monotonic + RetryDelay;
        RunAt(_retryAt);
    }

    /// <summary>On the mailbox: does what is due, and arms the timer.</summary>
    private void OnTurn()
    {
        MonotonicTime now = _context.Time.Monotonic;
        MonotonicTime dueAt = MonotonicTime.Never;
        LeaderEpoch? loadWith = null;
        Change(core =>
        {
            if (_dueAt <= now)
            {
                _lockTimeouts += core?.ExpireLocks(now) ?? 0;
                _dueAt = core?.NextLockExpiry ?? MonotonicTime.Never;
                _dueAt = _retryAt > now && _retryAt < _dueAt ? _retryAt : _dueAt;
            }

            if (IsLoading && !_isLoading && _retryAt <= now)
            {
                _isLoading = true;
                loadWith = _epoch = _leadership.Epoch;
            }

            dueAt = _dueAt;
        });
        if (dueAt == MonotonicTime.Never || Error != ErrorCode.None)
        {
            _mailbox.Disarm(_timer);
        }
        else
        {
            _mailbox.Arm(_timer, dueAt - now);
        }

        if (loadWith is { } epoch)
        {
            new SharePartitionLoad(_context, Key, Partition, OnLoaded).Start(epoch);
        }
    }

    private void OnLoaded(ShareStateResult state, SharePartition? loaded)
    {
        if (loaded is null)
        {
            SharePartitionLoad.ReportFailure(_context.Log, Key.GroupId, Partition, state);
        }
        else
        {
            _context.Log.Stalls.Clear(Key.GroupId, Partition);
            _context.Counters.LoadTime.Record((long)(_context.Time.Monotonic - _createdAt).TotalMilliseconds);
            _context.Log.Changed(Key.GroupId, Partition.Id, $"delivery begins at offset {loaded.StartOffset}.");
        }

        Change(_ =>
        {
            (_isLoading, _stateEpoch, _core) = (false, state.StateEpoch, loaded);
            OnStateResult(state);
        });
    }

    private void OnReadAgain(LeaderEpoch epoch, ShareStateResult state) => Change(_ =>
    {
        // Without a session, nothing would load it again and retry its dead letters.
        bool outlastsError = _users == 0 && epoch == _epoch && FinalErrorOf(state.Error) == ErrorCode.None;
        // A group that was deleted and created again can have the same state epoch.
        bool isCurrent = state.Error != ErrorCode.None
            ? outlastsError
            : state.TruncatedAt < 0 && (state.StateEpoch, state.StartOffset) == (_stateEpoch, _core!.StoredStartOffset);
        (_isLoading, _epoch, _checkedAt) = (false, epoch, _context.Time.Monotonic);
        _check = _check == StateCheck.Reading ? StateCheck.Done : _check;
        _stateRequestedAt = MonotonicTime.Never;
        if (Error == ErrorCode.None && !isCurrent)
        {
            // The stored state may no longer be that of the core; the next fetch loads it.
            _error = ErrorCode.NotLeaderOrFollower;
        }
    });

    private void OnWritten(ShareStateResult result)
    {
        Steps steps;
        (IShareRequest Request, int Number)[] waiting;
        ErrorCode error;
        MonotonicTime now = _context.Time.Monotonic;
        lock (_lock)
        {
            if (Error != ErrorCode.None)
            {
                return;
            }

            _core!.EndWrite(result.Error == ErrorCode.None);
            OnStateResult(result);
            if (result.Error == ErrorCode.None)
            {
                (_needsProof, _provenAt) = (false, _writeBeganAt);
            }

            error = Error != ErrorCode.None || result.Error == ErrorCode.None ? Error
                : ErrorCode.CoordinatorNotAvailable;
            waiting = _confirmations.EndWrite();
            steps = Plan(wasOpen: true, now);
        }

        // Before others are woken, so that the member whose acknowledgements have made room need not wait for it.
        ShareConfirmations.Complete(waiting, error, result.Message);
        Take(steps, wakes: true);
        if (result.Error != ErrorCode.None)
        {
            _context.Log.Problem(
                Key.GroupId,
                Partition.Id,
                $"its state cannot be stored, so records may be delivered again: {result.Error}. {result.Message}");
        }
    }

    private void OnStateResult(ShareStateResult result)
    {
        if (result.Error == ErrorCode.None)
        {
            _stateRequestedAt = MonotonicTime.Never;
        }
        else if (Error == ErrorCode.None)
        {
            _error = FinalErrorOf(result.Error);
            RetryLater();
        }
    }

    private void OnDeadLettersSent(DeadLetterResult result) => Change(core =>
    {
        core?.Archive(result.Done);
        if (result.Done.Count > 0)
        {
            _deadLetterOrder.OnWritten();
        }

        bool keepsDelay =
            result.Delay is null && core is not null && _deadLetterOrder.HasRefused(core.ListDeadLetters());
        (_isSendingDeadLetters, _deadLetterDelay) = (false, keepsDelay ? _deadLetterDelay : result.Delay);
        bool goesOn = result.Refused is { } refused
            ? _deadLetterOrder.OnRefused(refused, _context.Time.Monotonic)
            : result.Done.Count > 0;
        if (!goesOn)
        {
            _check = _users == 0 && _context.Time.Monotonic >= _checkedAt + CheckInterval && !_isLoading
                ? StateCheck.Due
                : _check;
            RetryLater();
        }
    });

    /// <summary>For what is rare. The action gets the result of <see cref="Open"/>, under the lock.</summary>
    private void Change(Action<SharePartition?> change)
    {
        ShareDeliveryConfig config = _context.Configs.Of(Key.GroupId);
        Steps steps;
        lock (_lock)
        {
            bool wasOpen = Error == ErrorCode.None;
            change(Open(config));
            steps = Plan(wasOpen, _context.Time.Monotonic);
        }

        Take(steps, wakes: true);
    }

    /// <summary>Ends every change, under the lock.</summary>
    private Steps Plan(bool wasOpen, MonotonicTime now)
    {
        if (Error == ErrorCode.None && _users == 0 && (_core?.IsIdle ?? !_isLoading))
        {
            _error = ErrorCode.NotLeaderOrFollower;
        }

        if (Error != ErrorCode.None || _core is not { } core)
        {
            Volatile.Write(ref _wakeAbove, long.MaxValue);
            return wasOpen && Error != ErrorCode.None ? new Steps { Abandoned = _confirmations.TakeAll() } : default;
        }

        long next = core.NextFetchOffset == _emptyRead.From ? _emptyRead.Limit : core.NextFetchOffset;
        bool mayDeliver = core.CanAcquire && !_needsProof && !MayBeOutdated;
        Interlocked.Exchange(ref _wakeAbove, mayDeliver ? next : long.MaxValue);
        Steps steps = default;
        bool mayStore = !core.IsWriting && !_isLoading && (_retryAt <= now || _confirmations.HasNext);
        if (mayStore && MayBeOutdated)
        {
            (_isLoading, _check) = (true, StateCheck.Reading);
            steps.ReadWith = _leadership.Epoch;
        }
        else if (mayStore && (core.NeedsWrite || _needsProof))
        {
            _confirmations.BeginWrite();
            _writeBeganAt = _context.Time.Monotonic;
            steps.Write = core.BeginWrite(_stateEpoch, _epoch.Value);
        }

        if ((_isLoading || core.IsWriting) && _stateRequestedAt == MonotonicTime.Never)
        {
            _stateRequestedAt = now;
        }

        if (core.HasDeadLetters && !_isSendingDeadLetters && _retryAt <= now)
        {
            (_isSendingDeadLetters, _sendingSince) = (true, now);
            List<DeadLetterRange> due = core.ListDeadLetters();
            steps.DeadLetters = new(Key.GroupId, Partition, _config, due, _deadLetterOrder.Select(due, now));
        }

        return steps;
    }

    private void Take(in Steps steps, bool wakes)
    {
        if (steps.Write is { } update)
        {
            _context.Persister.Write(Key, update, _onWritten);
        }

        if (steps.ReadWith is { } epoch)
        {
            ReadAgain(epoch);
        }

        if (steps.DeadLetters is { } due)
        {
            _context.DeadLetters.Write(due, OnDeadLettersSent);
        }

        if (steps.Abandoned is { } abandoned)
        {
            _whenClosed(this);
            Partition.Remove(this);
            ShareConfirmations.Complete(abandoned, Error, null);
            Waiters.WakeAll();
            _mailbox.Post(_turn);
        }
        else if (wakes)
        {
            WakeIfReady();
        }
    }

    private void ReadAgain(LeaderEpoch epoch) =>
        SharePartitionLoad.ReadState(_context, Key, Partition, epoch, state => OnReadAgain(epoch, state));

    /// <summary>What is to be done once the lock is released.</summary>
    private struct Steps
    {
        public ShareStateUpdate? Write;
        public LeaderEpoch? ReadWith;
        public DeadLetters? DeadLetters;

        /// <summary>Not null if it has just been closed.</summary>
        public (IShareRequest Request, int Number)[]? Abandoned;
    }
}
