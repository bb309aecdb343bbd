using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Handles records concurrently; records with equal keys one at a time and in order. Commits only up to the first
/// unprocessed record of each partition. Polls continue meanwhile, so that the consumer stays in its group.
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
    private TaskCompletionSource? _handlerEnded;
    private ExceptionDispatchInfo? _failure;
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
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        // Ends the wait for room; the next poll then says that the consumer is closed.
        using CancellationTokenRegistration closing =
            _session.Closing.UnsafeRegister(static room => ((WakeSignal)room!).Set(), _room);
        _session.Partitions.BeginHandling(this);
        Task[] workers = Array.ConvertAll(_lanes, lane => Task.Run(() => WorkAsync(lane.Reader, stop)));
        try
        {
            while (true)
            {
                await PollAsync(stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_failure is not null)
        {
            // A handler failed; its exception is thrown below.
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            Array.ForEach(_lanes, static lane => lane.Writer.Complete());
            await Task.WhenAll(workers).ConfigureAwait(false);
            // Rewind first: a commit in between must see either the open records or the positions that were moved back.
            Rewind();
            _session.Partitions.EndHandling();
        }

        _failure?.Throw();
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

    private async Task WorkAsync(
        ChannelReader<(ConsumeResult Record, PartitionProgress Progress)> lane, CancellationTokenSource stop)
    {
        await foreach ((ConsumeResult record, PartitionProgress progress) in lane.ReadAllAsync().ConfigureAwait(false))
        {
            bool isWanted;
            lock (_gate)
            {
                isWanted = !progress.IsEnded && !stop.IsCancellationRequested;
                if (isWanted)
                {
                    progress.Begin();
                }
            }

            bool isFinished = isWanted && await TryHandleAsync(record, stop).ConfigureAwait(false);
            End(record, progress, isWanted, isFinished);
        }
    }

    private async Task<bool> TryHandleAsync(ConsumeResult record, CancellationTokenSource stop)
    {
        using Activity? span = ClientTraces.StartProcessing(record, _session.Options.GroupId);
        MonotonicTime began = _session.Options.Time.Monotonic;
        Exception? failure = null;
        try
        {
            TRecord read = await _read(record, stop.Token).ConfigureAwait(false);
            await _handle(read, stop.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
        {
            failure = error;
            span?.SetStatus(ActivityStatusCode.Error, error.Message);
            // The first exception of any type stops all handlers and is rethrown to the caller of RunAsync.
            if (!stop.IsCancellationRequested)
            {
                Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
                await stop.CancelAsync().ConfigureAwait(false);
            }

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

    private void End(in ConsumeResult record, PartitionProgress progress, bool wasBegun, bool isFinished)
    {
        TaskCompletionSource? handlerEnded;
        bool hasRoom;
        lock (_gate)
        {
            if (wasBegun)
            {
                progress.End(record.Offset.Value, isFinished);
            }

            _open--;
            hasRoom = _open <= _openMax / 2;
            handlerEnded = _handlerEnded;
            _handlerEnded = null;
        }

        if (hasRoom)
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
