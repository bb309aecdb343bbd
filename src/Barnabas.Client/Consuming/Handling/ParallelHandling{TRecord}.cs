using System.Diagnostics;
using System.Threading.Channels;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Handles records concurrently; records with equal keys one at a time and in order. Commits only up to the first
/// unprocessed record of each partition. Polls continue meanwhile, so that the consumer stays in its group. They
/// pause while a handler is stuck, and the consumer then leaves it.
/// </summary>
internal sealed class ParallelHandling<TRecord> : IRecordHandling, IDisposable
{
    // The maximum time between polls while the limit of unprocessed records is reached.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);

    private readonly ConsumerSession _session;
    private readonly Func<ConsumeResult, CancellationToken, ValueTask<TRecord>> _read;
    private readonly Func<TRecord, CancellationToken, ValueTask> _handle;
    private readonly Channel<(ConsumeResult Record, PartitionProgress Progress)>[] _lanes;
    private readonly int _openMax;
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, PartitionProgress> _partitions = [];
    // From before a seek, as long as handlers of them run: a revocation waits for these, too.
    private readonly List<(TopicPartition Partition, PartitionProgress Progress)> _passed = [];
    private readonly WakeSignal _room;
    private readonly HandlerWatch _watch;
    private TaskCompletionSource? _handlerEnded;
    // Ends the running poll when a handler is stuck, because a revocation may be waiting for that handler.
    private CancellationTokenSource? _polling;
    private int _open;

    public ParallelHandling(
        ConsumerSession session,
        Func<ConsumeResult, CancellationToken, ValueTask<TRecord>> read,
        Func<TRecord, CancellationToken, ValueTask> handle,
        int parallelism)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parallelism, 1);
        if (session.Options.ReuseRecordMemory)
        {
            throw new InvalidOperationException("ForEachAsync is not possible with ConsumerOptions.ReuseRecordMemory.");
        }

        if (!session.Options.EnableAutoOffsetStore)
        {
            throw new InvalidOperationException(
                "ForEachAsync stores offsets itself; it requires ConsumerOptions.EnableAutoOffsetStore = true.");
        }

        _session = session;
        _room = new WakeSignal(session.Options.Time);
        _watch = new HandlerWatch(session.Options, session.Options.PollIntervalMax, session.Handlers, parallelism);
        _read = read;
        _handle = handle;
        // High enough to keep all lanes busy while one is slow, and low enough for revocations to complete quickly.
        _openMax = Math.Max(2 * session.Options.PollRecordsMax, 4 * parallelism);
        _lanes = new Channel<(ConsumeResult, PartitionProgress)>[parallelism];
        for (int i = 0; i < parallelism; i++)
        {
            _lanes[i] = Channel.CreateUnbounded<(ConsumeResult, PartitionProgress)>(
                new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        using HandlerStop stop = new(_session.Handlers, cancellation);
        // Ends the wait for room; the next poll then says that the consumer is closed.
        using CancellationTokenRegistration closing =
            _session.Closing.UnsafeRegister(static room => ((WakeSignal)room!).Set(), _room);
        _session.Partitions.BeginHandling(this);
        _session.Membership?.AutoCommit?.SetTimed(true);
        using ITimer timer = _watch.StartTimer(Check, _session.Options.AutoCommitInterval);
        Task[] workers = [.. Enumerable.Range(0, _lanes.Length).Select(lane => Task.Run(() => WorkAsync(lane, stop)))];
        try
        {
            while (true)
            {
                await PollUntilStuckAsync(stop.Starting).ConfigureAwait(false);
                await SitOutAsync(stop.Starting).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.Failure is not null)
        {
            // A handler failed; its exception is thrown below.
        }
        finally
        {
            await stop.BeginAsync().ConfigureAwait(false);
            Array.ForEach(_lanes, static lane => lane.Writer.Complete());
            await FinishAsync(workers, stop.Abandon).ConfigureAwait(false);
            _session.Membership?.AutoCommit?.SetTimed(false);
            // Rewind first: a commit in between must see either the open records or the positions that were moved back.
            Rewind();
            _session.Partitions.EndHandling();
        }

        stop.Failure?.Throw();
    }

    public void Dispose() => _room.Dispose();

    /// <inheritdoc/>
    public void Add(ReadOnlySpan<ConsumeResult> records)
    {
        lock (_gate)
        {
            int next = 0;
            while (next < records.Length)
            {
                TopicPartition partition = records[next].Partition;
                PartitionProgress progress = ProgressOf(partition);
                for (; next < records.Length && records[next].Partition == partition; next++)
                {
                    Distribute(records[next], progress);
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Restart(TopicPartition partition)
    {
        lock (_gate)
        {
            _passed.RemoveAll(static passed => passed.Progress.Running == 0);
            if (_partitions.Remove(partition, out PartitionProgress? progress))
            {
                progress.IsEnded = true;
                _passed.Add((partition, progress));
            }
        }
    }

    /// <inheritdoc/>
    public long? FirstUnfinished(TopicPartition partition)
    {
        lock (_gate)
        {
            return _partitions.GetValueOrDefault(partition)?.FirstUnfinished;
        }
    }

    /// <inheritdoc/>
    public long? Processed(TopicPartition partition)
    {
        lock (_gate)
        {
            return _partitions.GetValueOrDefault(partition)?.Processed;
        }
    }

    /// <inheritdoc/>
    public long? Commit(TopicPartition partition, long offset)
    {
        lock (_gate)
        {
            if (_partitions.TryGetValue(partition, out PartitionProgress? progress))
            {
                return progress.Commit(offset);
            }

            // The consumer may be a member again, and the group would accept an offset that passes unprocessed records.
            return _passed.Exists(passed => passed.Partition == partition && passed.Progress.Running > 0)
                ? null
                : throw new KafkaException(
                    ErrorCode.IllegalGeneration, $"{partition} was lost before offset {offset} was committed");
        }
    }

    /// <inheritdoc/>
    public async ValueTask RevokeAsync(
        IReadOnlyCollection<TopicPartition> partitions, bool lost, CancellationToken cancellation)
    {
        while (true)
        {
            Task handlerEnded;
            lock (_gate)
            {
                bool isBusy = _passed.Exists(
                    passed => passed.Progress.Running > 0 && partitions.Contains(passed.Partition));
                foreach (TopicPartition partition in partitions)
                {
                    if (_partitions.TryGetValue(partition, out PartitionProgress? progress))
                    {
                        progress.IsEnded = true;
                        isBusy |= progress.Running > 0;
                    }
                }

                if (lost || !isBusy)
                {
                    return;
                }

                _handlerEnded ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                handlerEnded = _handlerEnded.Task;
            }

            await handlerEnded.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Forget(IReadOnlyCollection<TopicPartition> partitions)
    {
        lock (_gate)
        {
            foreach (TopicPartition partition in partitions)
            {
                _partitions.Remove(partition);
            }
        }
    }

    // Called by the timer, which works while handlers have exhausted the thread pool and no poll runs.
    private void Check()
    {
        bool isMember = _session.Membership is { IsSubscribed: true };
        lock (_gate)
        {
            _watch.FindStuck(isMember
                ? "the consumer gives up its partitions and leaves its group until the handler returns"
                : "later records with its key wait for it");
            if (isMember && _watch.IsAnyStuck)
            {
                // Its callbacks run on the thread pool.
                _ = _polling?.CancelAsync();
            }
        }

        _session.Membership?.AutoCommit?.CommitBetweenPolls();
    }

    private async Task PollUntilStuckAsync(CancellationToken cancellation)
    {
        using var polling = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        lock (_gate)
        {
            _polling = polling;
        }

        try
        {
            while (true)
            {
                await PollAsync(polling.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (
            polling.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            // A handler is stuck.
        }
        finally
        {
            lock (_gate)
            {
                _polling = null;
            }
        }
    }

    // A member cannot give up a single partition. It leaves, as one does that has stopped polling, and joins again
    // when no handler is stuck any more.
    private async Task SitOutAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (!_watch.IsAnyStuck)
            {
                return;
            }

            foreach (PartitionProgress progress in _partitions.Values)
            {
                progress.IsEnded = true;
            }
        }

        await _session.Membership!.LeaveUntilNextPollAsync(cancellation).ConfigureAwait(false);
        while (_session.Handlers.Stuck is not null && !_session.Closing.IsCancellationRequested)
        {
            await _room.WaitAsync(PollInterval, cancellation).ConfigureAwait(false);
        }
    }

    private async Task FinishAsync(Task[] workers, CancellationToken abandon)
    {
        try
        {
            await Task.WhenAll(workers).WaitAsync(abandon).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (abandon.IsCancellationRequested)
        {
            lock (_gate)
            {
                _watch.ReportAbandoned();
            }
        }
    }

    private async Task PollAsync(CancellationToken cancellation)
    {
        int room = _openMax - Volatile.Read(ref _open);
        if (room <= 0)
        {
            await _room.WaitAsync(PollInterval, cancellation).ConfigureAwait(false);
            room = Math.Max(0, _openMax - Volatile.Read(ref _open));
        }

        // The records come through Add.
        await _session.PollAsync(
            room > 0 ? PollWait : TimeSpan.Zero, Math.Min(room, _session.Options.PollRecordsMax), cancellation, this)
            .ConfigureAwait(false);
    }

    private PartitionProgress ProgressOf(TopicPartition partition)
    {
        if (!_partitions.TryGetValue(partition, out PartitionProgress? progress))
        {
            progress = new PartitionProgress(_session.Partitions.FinishedAhead(partition, _openMax));
            _partitions.Add(partition, progress);
        }

        return progress;
    }

    private void Distribute(in ConsumeResult record, PartitionProgress progress)
    {
        if (progress.TryAdd(record.Offset.Value))
        {
            _open++;
            Invariant.That(_lanes[LaneOf(record)].Writer.TryWrite((record, progress)));
        }
    }

    // Records without a key need no order, so they are distributed by offset.
    private int LaneOf(in ConsumeResult record) => record.Key is { } key
        ? Murmur2.Partition(key.Span, _lanes.Length)
        : (int)((uint)record.Offset.Value % (uint)_lanes.Length);

    private async Task WorkAsync(int lane, HandlerStop stop)
    {
        await foreach ((ConsumeResult record, PartitionProgress progress)
            in _lanes[lane].Reader.ReadAllAsync().ConfigureAwait(false))
        {
            MonotonicTime began = _session.Options.Time.Monotonic;
            bool isWanted;
            lock (_gate)
            {
                isWanted = !progress.IsEnded && !stop.Starting.IsCancellationRequested;
                if (isWanted)
                {
                    progress.Begin();
                    _watch.Begin(lane, record.Partition, record.Offset, began);
                }
            }

            bool isFinished = isWanted && await TryHandleAsync(record, began, stop).ConfigureAwait(false);
            End(lane, record, progress, isWanted, isFinished);
        }
    }

    private async Task<bool> TryHandleAsync(ConsumeResult record, MonotonicTime began, HandlerStop stop)
    {
        using Activity? span = ClientTraces.StartProcessing(record, _session.Options.GroupId);
        Exception? failure = null;
        try
        {
            TRecord read = await _read(record, stop.Running).ConfigureAwait(false);
            await _handle(read, stop.Running).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
        {
            failure = error;
            span?.SetStatus(ActivityStatusCode.Error, error.Message);
            await stop.FailAsync(error).ConfigureAwait(false);
            return false;
        }
        finally
        {
            ClientMetrics.Processed(
                record.Partition.Topic,
                _session.Options.GroupId,
                _session.Options.Time.Monotonic - began,
                failure);
        }
    }

    private void End(int lane, in ConsumeResult record, PartitionProgress progress, bool wasBegun, bool isFinished)
    {
        TaskCompletionSource? handlerEnded;
        bool wakes = false;
        lock (_gate)
        {
            if (wasBegun)
            {
                progress.End(record.Offset.Value, isFinished);
                wakes = _watch.End(lane);
            }

            _open--;
            wakes |= _open <= _openMax / 2;
            handlerEnded = _handlerEnded;
            _handlerEnded = null;
        }

        if (wakes)
        {
            _room.Set();
        }

        handlerEnded?.SetResult();
    }

    // The next poll returns all unprocessed records again. Those processed between them are left out by the next
    // handling.
    private void Rewind() => _session.Partitions.ForEach(state =>
    {
        if (FirstUnfinished(state.Partition) is { } offset)
        {
            state.MoveBack(offset);
        }
    });
}
