namespace Barnabas.Replication;

/// <summary>
/// Waits for progress of a partition: a fetch for records, a produce for its followers or its flush, a coordinator for
/// its commit. It is an entry in the partition's list, so waiting needs no thread.
/// </summary>
/// <remarks>
/// Register first, then check the partition again, and only then wait. Otherwise progress between the check and the
/// registration would be missed.
/// </remarks>
public abstract class PartitionWaiter
{
    internal PartitionWaiter? Next { get; set; }

    internal PartitionWaiter? Previous { get; set; }

    /// <summary>The partition with which it is registered, or null. Guarded by that partition.</summary>
    public Partition? WaitsOn { get; internal set; }

    /// <summary>True if it is removed from the partition's list when it is notified.</summary>
    internal bool WaitsOnce { get; init; }

    /// <summary>
    /// The log end, high watermark, flushed offset or leadership of the partition has changed. Called on the thread
    /// that made the change, so it must return quickly: post a work item. May also be called without relevant changes.
    /// </summary>
    public abstract void OnProgress();
}
