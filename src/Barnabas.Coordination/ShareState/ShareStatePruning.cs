using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Deletes the part of the log that lies before the last snapshots of all share partitions. The topic has neither
/// retention nor compaction, which would not know what is needed.
/// </summary>
internal sealed class ShareStatePruning(
    CoordinatorShardContext context,
    ShareStateStore store,
    ICoordinatorLog log,
    TimeSpan interval,
    ShareCoordinatorCounters counters) : CoordinatorTimer
{
    private long _prunedTo;

    public void Start(CoordinatorTime now) => context.Timers.Arm(this, now.Monotonic + interval);

    public void Stop()
    {
        context.Timers.Disarm(this);
        counters.SetPruned(context.Partition, 0);
    }

    public override CoordinatorResult Expire(CoordinatorTime now)
    {
        Start(now);
        long offset = store.FirstNeededOffset;
        return offset > _prunedTo
            ? CoordinatorResult.After(new Deletion(this, context, log, offset))
            : CoordinatorResult.Nothing;
    }

    private void OnPruned(long offset)
    {
        _prunedTo = Math.Max(_prunedTo, offset);
        counters.SetPruned(context.Partition, _prunedTo);
    }

    /// <summary>Begins when the snapshots that replace the deleted records are committed.</summary>
    private sealed class Deletion(
        ShareStatePruning owner, CoordinatorShardContext context, ICoordinatorLog log, long offset)
        : CoordinatorJob, ICoordinatorCompletion
    {
        private bool _isDeleted;

        public void Complete(ErrorCode error, CoordinatorTime now)
        {
            if (error == ErrorCode.None)
            {
                context.Start(this);
            }
        }

        public override void Compute() =>
            _isDeleted = log.DeleteBefore(context.Partition, context.Epoch, new Offset(offset));

        public override CoordinatorResult Finish(Exception? failure, CoordinatorTime now)
        {
            // Otherwise it is tried again after the interval.
            if (_isDeleted)
            {
                owner.OnPruned(offset);
            }

            return CoordinatorResult.Nothing;
        }
    }
}
