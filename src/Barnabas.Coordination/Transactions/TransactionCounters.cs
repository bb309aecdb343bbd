namespace Barnabas.Coordination;

/// <summary>
/// What keeps ended transactions from being complete, for metrics
/// (<c>kafka.coordinator.transaction:type=TransactionMarkerChannelManager</c>). Thread-safe.
/// </summary>
public sealed class TransactionCounters
{
    private long _withoutMarkers;
    private long _withoutRecord;

    /// <summary>
    /// <c>UnknownDestinationQueueSize</c>: the transactions of which some partitions could not take their markers, for
    /// example because they have no leader. They are tried again.
    /// </summary>
    public long WithoutMarkers => Volatile.Read(ref _withoutMarkers);

    /// <summary>
    /// <c>LogAppendRetryQueueSize</c>: the transactions whose end could not be written to <c>__transaction_state</c>
    /// and is tried again.
    /// </summary>
    public long WithoutRecord => Volatile.Read(ref _withoutRecord);

    internal void Count(PendingWrite pending, int change)
    {
        ref long count = ref pending == PendingWrite.Markers ? ref _withoutMarkers : ref _withoutRecord;
        Interlocked.Add(ref count, change);
    }
}
