using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Commits the offsets of processed records, with one commit at a time: periodically, during polls, which do not wait
/// for it, and before partitions are given up.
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
        await _committing.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            await offsets.CommitKnownAsync(positions, options.CallTimeout, cancellation).ConfigureAwait(false);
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
            await _committing.WaitAsync(cancellation).ConfigureAwait(false);
            await CommitAsync(options.CallTimeout, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // Uncommitted records are redelivered, in accordance with at-least-once delivery.
            options.Raise(ClientEvent.CommitFailed(options.GroupId!, error, isLast: true));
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
            await CommitAsync(timeout: TimeSpan.Zero, _closed.Token).ConfigureAwait(false);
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

    private async Task CommitAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        MonotonicTime now = options.Time.Monotonic;
        Dictionary<TopicPartition, CommittedOffset> positions = partitions.Processed();
        IReadOnlyCollection<TopicPartition> missing = await offsets
            .CommitKnownAsync(_committed.Due(positions, now), timeout, cancellation).ConfigureAwait(false);
        foreach (TopicPartition partition in missing)
        {
            positions.Remove(partition);
        }

        _committed.Committed(positions, now);
    }
}
