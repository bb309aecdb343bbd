using System.Diagnostics;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Handles records of a share group concurrently and renews their acquisition locks meanwhile. Polls whenever handlers
/// are free, for as many records as there are free handlers. <see cref="ShareSuspects"/> are the exception.
/// </summary>
internal sealed class ShareHandling : IDisposable
{
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RenewalCheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a broker that does not respond delays a suspect.</summary>
    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(2);

    private readonly ShareConsumerSession _session;
    private readonly Func<AcquiredRecord, CancellationToken, ValueTask<ShareOutcome>> _handle;
    private readonly int _parallelism;
    private readonly SemaphoreSlim _room;
    private readonly Lock _gate = new();
    private readonly HandlerWatch _watch;
    private readonly ShareSuspects _suspects = new();
    private readonly Stack<int> _freeSlots;
    // The records of running handlers by slot.
    private readonly AcquiredRecord?[] _running;
    // The records of stuck handlers, until they are released.
    private readonly List<AcquiredRecord> _stuck = [];
    private bool _isAbandoned;

    public ShareHandling(
        ShareConsumerSession session,
        Func<AcquiredRecord, CancellationToken, ValueTask<ShareOutcome>> handle,
        int parallelism)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parallelism, 1);
        _session = session;
        _handle = handle;
        _parallelism = parallelism;
        _room = new SemaphoreSlim(parallelism, parallelism);
        _watch = new HandlerWatch(session.Options, session.Options.PollIntervalMax, session.Handlers, parallelism);
        _freeSlots = new Stack<int>(Enumerable.Range(0, parallelism));
        _running = new AcquiredRecord?[parallelism];
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        using HandlerStop stop = new(_session.Handlers, cancellation);
        using CancellationTokenSource finished = new();
        using ITimer timer = _watch.StartTimer(Check, TimeSpan.MaxValue);
        Task renewing = RenewAsync(finished.Token);
        _session.SetSlowStart(new ShareSlowStart());
        try
        {
            while (true)
            {
                await PollAsync(stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.Failure is not null)
        {
            // A handler failed; its exception is thrown below.
        }
        catch (KafkaException error) when (!error.IsFatal)
        {
            await WaitForHandlersAsync(stop).ConfigureAwait(false);
            stop.Failure?.Throw();
            throw;
        }
        finally
        {
            _session.SetSlowStart(null);
            await stop.BeginAsync().ConfigureAwait(false);
            await FinishAsync(stop.Abandon).ConfigureAwait(false);
            await finished.CancelAsync().ConfigureAwait(false);
            await renewing.ConfigureAwait(false);
            await SendAcknowledgementsAsync(stop.Abandon).ConfigureAwait(false);
        }

        stop.Failure?.Throw();
    }

    public void Dispose()
    {
        // An abandoned handler still gives its room back.
        if (!_isAbandoned)
        {
            _room.Dispose();
        }
    }

    private void Check()
    {
        lock (_gate)
        {
            foreach (int slot in _watch.FindStuck("the record is released for other members"))
            {
                _stuck.Add(_running[slot]!);
            }
        }
    }

    // Cancelling them would cost their records a delivery each time that the error of another partition recurs.
    private async Task WaitForHandlersAsync(HandlerStop stop)
    {
        using CancellationTokenSource timeout = new(_session.Options.PollIntervalMax, _session.Options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop.Starting);
        int idle = 0;
        try
        {
            for (; idle < _parallelism; idle++)
            {
                await _room.WaitAsync(limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The caller cancels those that are still running.
        }

        if (idle > 0)
        {
            _room.Release(idle);
        }
    }

    private async Task FinishAsync(CancellationToken abandon)
    {
        try
        {
            for (int i = 0; i < _parallelism; i++)
            {
                await _room.WaitAsync(abandon).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            _isAbandoned = true;
            lock (_gate)
            {
                _watch.ReportAbandoned();
            }
        }
    }

    // Sends acknowledgements now: there may be no further poll, and handled records would be redelivered.
    private async Task SendAcknowledgementsAsync(CancellationToken cancellation)
    {
        try
        {
            await _session.CommitAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // Reported to the application through AcknowledgementFailed, at the latest when the consumer is closed.
        }
    }

    private void ReleaseStuck()
    {
        AcquiredRecord[] stuck;
        bool areAllStuck;
        lock (_gate)
        {
            stuck = [.. _stuck];
            _stuck.Clear();
            areAllStuck = _watch.AreAllStuck;
        }

        if (areAllStuck)
        {
            _session.ReleaseBuffered();
        }

        foreach (AcquiredRecord record in stuck)
        {
            _suspects.Clear(record);
            _session.TryAcknowledge(record, Acknowledgement.Release);
        }
    }

    private async Task PollAsync(HandlerStop stop)
    {
        await _room.WaitAsync(stop.Starting).ConfigureAwait(false);
        int room = 1;
        while (room < _session.Options.PollRecordsMax && _room.Wait(0, CancellationToken.None))
        {
            room++;
        }

        Task? isolated = null;
        try
        {
            // The wait for room may have succeeded although it was cancelled. A poll would acquire further records.
            stop.Starting.ThrowIfCancellationRequested();
            List<AcquiredRecord> records = await _session
                .PollAsync(PollWait, room, ShareAcquireMode.RecordLimit, stop.Starting).ConfigureAwait(false);
            if (!records.Exists(_suspects.Contains) && !_session.HasBuffered(_suspects))
            {
                records.ForEach(record => _ = Task.Run(() => WorkAsync(record, stop)));
                room -= records.Count;
            }
            else if (await ChooseSuspectAsync(records, stop).ConfigureAwait(false) is { } suspect)
            {
                isolated = Task.Run(() => WorkAsync(suspect, stop));
                room--;
            }
        }
        finally
        {
            if (room > 0)
            {
                _room.Release(room);
            }
        }

        if (isolated is not null)
        {
            await WaitAtMostAsync(isolated, _session.Options.PollIntervalMax, stop).ConfigureAwait(false);
            await WaitAtMostAsync(_session.SettleAsync(), SettleTimeMax, stop).ConfigureAwait(false);
        }
    }

    // Before the suspect can crash the worker, finished records are acknowledged, and those on their way are compared.
    private async Task<AcquiredRecord?> ChooseSuspectAsync(List<AcquiredRecord> polled, HandlerStop stop)
    {
        _session.PutBack(polled);
        await WaitAtMostAsync(_session.SettleAsync(), SettleTimeMax, stop).ConfigureAwait(false);
        stop.Starting.ThrowIfCancellationRequested();
        return _session.TakeNext(_suspects);
    }

    private async Task WaitAtMostAsync(Task task, TimeSpan limit, HandlerStop stop) =>
        await task.WaitAsync(limit, _session.Options.Time, stop.Starting)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task WorkAsync(AcquiredRecord record, HandlerStop stop)
    {
        try
        {
            ShareOutcome outcome;
            using (Activity? span = ClientTraces.StartProcessing(record.Record, _session.Options.GroupId))
            {
                MonotonicTime began;
                while (true)
                {
                    began = _session.Options.Time.Monotonic;
                    outcome = await AttemptAsync(record, began, stop).ConfigureAwait(false);
                    if (outcome.Action != ShareOutcome.Step.Retry)
                    {
                        break;
                    }

                    await WaitAsync(outcome.Delay, stop).ConfigureAwait(false);
                }

                if (outcome.Failure is { } failure)
                {
                    span?.SetStatus(ActivityStatusCode.Error, failure.Message);
                }

                ClientMetrics.Processed(
                    record.Record.Partition.Topic,
                    _session.Options.GroupId,
                    _session.Options.Time.Monotonic - began,
                    outcome.Failure);
            }

            if (outcome.Action == ShareOutcome.Step.Accept)
            {
                _session.TryAcknowledge(record, Acknowledgement.Accept);
            }
            else if (outcome.Action == ShareOutcome.Step.Release)
            {
                _suspects.Clear(record);
                _ = ReleaseAsync(record, outcome.Delay, stop);
            }

            await WaitAsync(outcome.Pause, stop).ConfigureAwait(false);
        }
        finally
        {
            _room.Release();
        }
    }

    // Each attempt is watched by itself: a record that waits for a retry is not stuck, and is not released.
    private async ValueTask<ShareOutcome> AttemptAsync(AcquiredRecord record, MonotonicTime began, HandlerStop stop)
    {
        ShareOutcome outcome = new(ShareOutcome.Step.Release);
        int slot;
        lock (_gate)
        {
            slot = _freeSlots.Pop();
            _running[slot] = record;
            _watch.Begin(slot, record.Record.Partition, record.Record.Offset, began);
        }

        try
        {
            if (!stop.Starting.IsCancellationRequested)
            {
                outcome = await _handle(record, stop.Running).ConfigureAwait(false);
            }
        }
        catch (Exception error)
        {
            outcome = outcome with { Failure = error };
            await stop.FailAsync(error).ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                // A record that was released may have been delivered to another handler of this consumer.
                if (_watch.IsStuck(slot) && !_stuck.Remove(record) && outcome.Action != ShareOutcome.Step.Retry)
                {
                    outcome = outcome with { Action = ShareOutcome.Step.None };
                }

                _watch.End(slot);
                _running[slot] = null;
                _freeSlots.Push(slot);
            }
        }

        return outcome;
    }

    private async Task ReleaseAsync(AcquiredRecord record, TimeSpan delay, HandlerStop stop)
    {
        await WaitAsync(delay, stop).ConfigureAwait(false);
        if (_session.IsAcquired(record))
        {
            _session.TryAcknowledge(record, Acknowledgement.Release);
        }
    }

    // Ends early when handling stops.
    private async ValueTask WaitAsync(TimeSpan length, HandlerStop stop)
    {
        if (length > TimeSpan.Zero)
        {
            await Task.Delay(length, _session.Options.Time, stop.Starting)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Renews three times per lock duration, so that one late response does not let a lock expire. Any response can
    // shorten the duration, so the time of the next renewal is recomputed each second.
    private async Task RenewAsync(CancellationToken stop)
    {
        TimeProvider time = _session.Options.Time;
        MonotonicTime renewedAt = time.Monotonic;
        while (!stop.IsCancellationRequested)
        {
            TimeSpan left = renewedAt + ((_session.LockDuration / 3) ?? RenewalCheckInterval) - time.Monotonic;
            if (left < TimeSpan.FromMilliseconds(1))
            {
                renewedAt = time.Monotonic;
                ReleaseStuck();
                _session.RenewAll();
            }

            double delayMs = Math.Clamp(left.TotalMilliseconds, 1, RenewalCheckInterval.TotalMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
