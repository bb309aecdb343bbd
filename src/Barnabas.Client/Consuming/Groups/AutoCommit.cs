using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Commits the offsets of processed records, with one commit at a time: periodically and before partitions are given
/// up. Periodic commits are started by polls, which do not wait for them, and while handlers run also by a timer.
/// </summary>
internal sealed class AutoCommit(
    ConsumerOptions options, ConsumerPartitions partitions, GroupOffsets offsets, Action<KafkaException> fail)
    : IDisposable
{
    private readonly CommittedPositions _committed = new();
    // Does not end when closing begins: a commit whose response nobody awaits could still overtake the last one.
    private readonly CancellationTokenSource _closed = new();
    private MonotonicTime _next = options.Time.Monotonic + options.AutoCommitInterval;
    private Task _committing = Task.CompletedTask;
    // Held while a periodic commit takes its positions and the identity of the member.
    private readonly Lock _starting = new();
    private bool _isHeld;
    private bool _isTimed;
    private bool _isClosing;

    /// <summary>
    /// Call before anything that may change the assignment or the member. The timer then starts no commit until
    /// <see cref="Resume"/>, because it could pair the offsets of one assignment with the identity of the next.
    /// </summary>
    public void Hold()
    {
        lock (_starting)
        {
            _isHeld = true;
        }
    }

    public void Resume()
    {
        lock (_starting)
        {
            _isHeld = false;
        }
    }

    /// <summary>Says whether handlers run, so that what is processed is known between polls, too.</summary>
    public void SetTimed(bool isTimed)
    {
        lock (_starting)
        {
            _isTimed = isTimed;
        }
    }

    /// <summary>Call when closing begins. The timer starts no commit any more.</summary>
    public void EndTimed()
    {
        lock (_starting)
        {
            _isClosing = true;
        }
    }

    /// <summary>For the timer, on any thread.</summary>
    public void CommitBetweenPolls()
    {
        lock (_starting)
        {
            if (_isTimed && !_isHeld && !_isClosing)
            {
                CommitIfDue();
            }
        }
    }

    /// <summary>For polls, between <see cref="Hold"/> and <see cref="Resume"/>.</summary>
    public void CommitIfDue()
    {
        // In this order, because a running commit may change when the next one is due.
        if (_committing.IsCompleted && options.Time.Monotonic >= _next)
        {
            _next = options.Time.Monotonic + options.AutoCommitInterval;
            _committing = CommitQuietlyAsync();
        }
    }

    /// <summary>
    /// Commits the last offsets of partitions that are given up. Waits for a running commit before: during a rebalance
    /// they take different connections, and the coordinator would keep the older offsets if they came last.
    /// </summary>
    public async ValueTask CommitLastAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> positions, CancellationToken cancellation)
    {
        await OwnThreadTime.LeaveAfter(_committing).WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            await offsets.CommitKnownAsync(positions, isPeriodic: false, cancellation).ConfigureAwait(false);
        }
        catch (KafkaException error)
        {
            // The next owner reads uncommitted records again, in accordance with at-least-once delivery.
            options.Raise(ClientEvent.CommitFailed(options.GroupId!, error, isLast: true));
        }
    }

    /// <summary>Waits for a running commit and commits the final offsets, when the consumer is closed.</summary>
    public async Task FinishAsync(CancellationToken cancellation)
    {
        try
        {
            await OwnThreadTime.LeaveAfter(_committing).WaitAsync(cancellation).ConfigureAwait(false);
            await CommitAsync(isPeriodic: false, cancellation).ConfigureAwait(false);
        }
        catch (KafkaException error)
        {
            // Uncommitted records are redelivered, in accordance with at-least-once delivery.
            options.Raise(ClientEvent.CommitFailed(options.GroupId!, error, isLast: true));
        }
        catch (OperationCanceledException)
        {
            KafkaException late = new(
                ErrorCode.RequestTimedOut, $"the coordinator of {options.GroupId} did not answer before closing ended");
            options.Raise(ClientEvent.CommitFailed(options.GroupId!, late, isLast: true));
        }
    }

    /// <summary>Stops waiting for a running commit.</summary>
    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
    }

    private async Task CommitQuietlyAsync()
    {
        try
        {
            // A single attempt: a later one could replace what the application has committed meanwhile.
            await CommitAsync(isPeriodic: true, _closed.Token).ConfigureAwait(false);
        }
        catch (KafkaException error) when (error.ErrorCode is ErrorCode.GroupAuthorizationFailed
            or ErrorCode.TopicAuthorizationFailed or ErrorCode.OffsetMetadataTooLarge)
        {
            fail(error);
        }
        catch (KafkaException error) when (GroupRules.On(ApiKey.OffsetCommit, error.ErrorCode)
            is GroupReaction.Retry or GroupReaction.FindCoordinator)
        {
            _next = options.Time.Monotonic + options.RetryBackoff;
            options.Raise(ClientEvent.CommitFailed(options.GroupId!, error, isLast: false));
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // A rebalance; the next interval commits again.
        }
    }

    private async Task CommitAsync(bool isPeriodic, CancellationToken cancellation)
    {
        MonotonicTime now = options.Time.Monotonic;
        Dictionary<TopicPartition, CommittedOffset> positions = partitions.Processed();
        IReadOnlyCollection<TopicPartition> missing = await offsets
            .CommitKnownAsync(_committed.Due(positions, now), isPeriodic, cancellation).ConfigureAwait(false);
        foreach (TopicPartition partition in missing)
        {
            positions.Remove(partition);
        }

        _committed.Committed(positions, now);
    }
}
