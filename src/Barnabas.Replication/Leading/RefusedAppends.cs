using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// Explains gaps in the sequence numbers of idempotent producers. A producer has several batches in flight: if one is
/// refused, for instance because the disk is full, those behind it are out of order, although nothing is lost. They get
/// the same error, so that the producer sends all of them again. With OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would
/// start a new producer epoch, in which unanswered batches of other partitions are stored a second time.
/// </summary>
/// <remarks>From any thread.</remarks>
public sealed class RefusedAppends
{
    /// <summary>Longer than the batches in flight take to arrive.</summary>
    private static readonly TimeSpan ExplainsFor = TimeSpan.FromSeconds(5);

    private Refusal? _last;

    /// <summary>True if the cause is the state of the partition, so that the next batch may be accepted.</summary>
    public static bool IsTransient(ErrorCode error) =>
        error is ErrorCode.KafkaStorageError or ErrorCode.NotEnoughReplicas or ErrorCode.NotLeaderOrFollower;

    /// <summary>Returns the error to answer for a batch that was not appended because of an error.</summary>
    public ErrorCode Explain(ErrorCode error, MonotonicTime now)
    {
        switch (error)
        {
            case var _ when IsTransient(error):
                Volatile.Write(ref _last, new Refusal(error, now + ExplainsFor));
                return error;
            case ErrorCode.OutOfOrderSequenceNumber when Volatile.Read(ref _last) is { } last && now < last.Until:
                return last.Error;
            default:
                return error;
        }
    }

    private sealed record Refusal(ErrorCode Error, MonotonicTime Until);
}
