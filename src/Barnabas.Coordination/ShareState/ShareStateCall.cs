using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Operations for one shard that arrived together. As many as fit share one record batch.</summary>
/// <param name="first">The index of the first operation that no earlier call has taken.</param>
/// <param name="bytesMax">The maximum size of all records, unless the first one is larger.</param>
internal sealed class ShareStateCall(
    int partition,
    List<ShareStateOperation> operations,
    int first,
    int bytesMax,
    TimeProvider time,
    ShareCoordinatorCounters counters,
    Action<DiscardedDeadLetters>? onDiscarded) : CoordinatorCall<ShareStateShard>(partition), ICoordinatorCompletion
{
    /// <summary>The most that lengths, attributes and deltas add to a record.</summary>
    private const int RecordOverhead = 32;

    private readonly List<ShareStateResult> _results = new(capacity: 1);
    private readonly MonotonicTime _began = time.Monotonic;
    private List<DiscardedDeadLetters>? _discarded;
    private int _completed;
    private int _writes;

    /// <summary>The index after the last operation that it has taken.</summary>
    public int End { get; private set; } = operations.Count;

    public override CoordinatorResult Execute(ShareStateShard shard, CoordinatorTime now, long committed)
    {
        List<CoordinatorRecord> records = new(capacity: 1);
        long logEnd = shard.Store.LogEnd;
        long bytes = 0;
        for (int i = first; i < End; i++)
        {
            ShareStateOperation operation = operations[i];
            ShareStateStep step =
                shard.Rules.Decide(operation, shard.Store.Find(operation.Key), logEnd, now.UnixMilliseconds);
            if (step.Record is { } record)
            {
                bytes += SizeOf(record);
                if (bytes > bytesMax && records.Count > 0)
                {
                    End = i;
                    break;
                }

                records.Add(record);
                shard.Store.Set(operation.Key, step.Next);
            }

            if (step.Discarded is { } discarded)
            {
                (_discarded ??= []).Add(discarded);
            }

            _results.Add(step.Result);
        }

        _writes = records.Count;
        return CoordinatorResult.Persist(records, this);
    }

    public void Complete(ErrorCode error, CoordinatorTime now)
    {
        if (error != ErrorCode.None)
        {
            Refuse(error);
            return;
        }

        counters.CountWrites(_writes, time.Monotonic - _began);
        foreach (DiscardedDeadLetters discarded in _discarded ?? Enumerable.Empty<DiscardedDeadLetters>())
        {
            onDiscarded?.Invoke(discarded);
        }

        while (first + _completed < End)
        {
            int next = _completed++;
            operations[first + next].Complete(_results[next]);
        }
    }

    public override void Refuse(ErrorCode error)
    {
        ShareStateResult failure = ShareStateResult.Failed(error);
        while (first + _completed < End)
        {
            operations[first + _completed++].Complete(failure);
        }
    }

    private static int SizeOf(CoordinatorRecord record) => RecordOverhead
        + CoordinatorRecordCodec.MeasureKey(record.Key)
        + (record.Value is { } value ? CoordinatorRecordCodec.MeasureValue(value) : 0);
}
