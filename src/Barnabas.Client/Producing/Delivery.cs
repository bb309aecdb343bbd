namespace Barnabas.Client;

/// <summary>Reports the outcome of one record to its caller, either through a task or through a callback.</summary>
internal sealed class Delivery(int index, long timestampMs, Action<DeliveryReport>? callback)
{
    // Null with a callback. Continuations run asynchronously, because application code must not run on the connection's
    // read loop.
    private readonly TaskCompletionSource<RecordMetadata>? _promise =
        callback is null ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;

    /// <summary>The index of the record in its batch; changes when the batch is split.</summary>
    public int Index { get; set; } = index;

    public long TimestampMs { get; private set; } = timestampMs;

    public ValueTask<RecordMetadata> Task => new(_promise!.Task);

    /// <summary>Like <see cref="Task"/>, but ends with a <see cref="DeliveryCanceledException"/>.</summary>
    public ValueTask<RecordMetadata> WaitAsync(CancellationToken cancellation) =>
        cancellation.CanBeCanceled ? new(WaitCancellablyAsync(cancellation)) : Task;

    /// <summary>Reports a later record of the batch instead. Returns false if that has another callback.</summary>
    public bool TryMove(int laterIndex, in PendingRecord later)
    {
        if (later.Delivered != callback)
        {
            return false;
        }

        Index = laterIndex;
        TimestampMs = later.TimestampMs;
        return true;
    }

    /// <summary>Returns false if nobody learns the outcome, because the caller has stopped waiting.</summary>
    public bool Complete(in DeliveryReport report)
    {
        if (callback is null)
        {
            return report.IsDelivered
                ? _promise!.TrySetResult(report.Metadata)
                : _promise!.TrySetException(report.Error);
        }

        callback(report);
        return true;
    }

    private async Task<RecordMetadata> WaitCancellablyAsync(CancellationToken cancellation)
    {
        using (cancellation.UnsafeRegister(
            static (promise, token) =>
                ((TaskCompletionSource<RecordMetadata>)promise!).TrySetException(new DeliveryCanceledException(token)),
            _promise))
        {
            return await _promise!.Task.ConfigureAwait(false);
        }
    }
}
