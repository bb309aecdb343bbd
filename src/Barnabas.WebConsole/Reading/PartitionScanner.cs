using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Fetches records and shows them to a visitor where they lie in the response. It allocates nothing for a record,
/// because the console shares the garbage collector of its node. Not thread-safe.
/// </summary>
internal sealed class PartitionScanner(BrokerCalls calls, bool isCommitted)
{
    /// <summary>
    /// A larger fetch holds up the producers on the broker's thread. With a smaller one, a search spends most of its
    /// time on round trips.
    /// </summary>
    private const int FetchBytesMax = 256 * 1024;

    private const short HighestWithNames = 12;

    private readonly RecordScratch _scratch = new();

    /// <summary>Bytes that a wanted record contains. An uncompressed batch without them is skipped whole.</summary>
    public ReadOnlyMemory<byte> Needle { get; init; }

    public int FetchBytes { get; init; } = FetchBytesMax;

    /// <summary>The size of all batches that were read.</summary>
    public long Bytes { get; private set; }

    /// <summary>Sets <see cref="Outcome"/>, which takes a second fetch behind an open transaction.</summary>
    public bool FindsOutcomes { get; init; }

    /// <summary>Gets the partition and the requested offsets that are in no batch.</summary>
    public Action<int, OffsetRange>? Skipped { get; init; }

    /// <summary>The transaction outcome of the record that is being visited.</summary>
    public TransactionOutcome Outcome { get; private set; }

    /// <summary>The latest timestamp in the batches of the last step; null if it had only markers.</summary>
    public long? LatestTime { get; private set; }

    /// <summary>As <see cref="LatestTime"/>, of the last batch alone.</summary>
    public long? LastTime { get; private set; }

    /// <summary>Visits the records of one fetch that lie from one offset up to before another.</summary>
    /// <returns>The offset to go on from, which is the same if the user is over a quota.</returns>
    /// <exception cref="KafkaException">The leader refuses, does not answer, or sends a damaged batch.</exception>
    public async Task<long> StepAsync(
        BrokerInfo leader,
        TopicPartition partition,
        long from,
        long to,
        RecordVisitor visit,
        CancellationToken cancellation)
    {
        (LatestTime, LastTime) = (null, null);
        // Only a fetch of committed records lists the aborted transactions, but it ends at the first open one.
        for (bool isStable = isCommitted || FindsOutcomes; ; isStable = false)
        {
            ResponseMemory memory = new();
            FetchResponse response = await calls.SendAsync<FetchResponse>(
                leader, Request(partition, from, isStable), cancellation, HighestWithNames, memory);
            try
            {
                if (response is { Responses: [], ThrottleTimeMs: > 0 })
                {
                    await Task.Delay(response.ThrottleTimeMs, cancellation);
                    return from;
                }

                FetchResponse.PartitionData? data = response.Responses is [{ Partitions: [var only] }] ? only : null;
                ErrorCode error = (ErrorCode)(data?.ErrorCode ?? response.ErrorCode);
                if (error != ErrorCode.None || data is null)
                {
                    throw new KafkaException(error, $"{partition} cannot be read at offset {from}: {error}");
                }

                if (isCommitted || !isStable || !data.Records.GetValueOrDefault().IsEmpty)
                {
                    return Scan(data, partition, new OffsetRange(from, to), isStable, visit);
                }
            }
            finally
            {
                memory.Release();
            }
        }
    }

    private FetchRequest Request(TopicPartition partition, long offset, bool isStable) => new()
    {
        MaxBytes = FetchBytes,
        IsolationLevel = (sbyte)(isStable ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted),
        Topics =
        [
            new()
            {
                Topic = partition.Topic,
                Partitions =
                    [new() { Partition = partition.Partition, FetchOffset = offset, PartitionMaxBytes = FetchBytes }],
            },
        ],
    };

    private long Scan(
        FetchResponse.PartitionData data,
        TopicPartition partition,
        OffsetRange range,
        bool isStable,
        RecordVisitor visit)
    {
        AbortedTransactions? aborted = data.AbortedTransactions is { Count: > 0 } listed
            ? new(
            [
                .. listed.Select(
                    static transaction => new AbortedTransaction(transaction.ProducerId, transaction.FirstOffset))
            ])
            : null;
        (long next, long to) = range;
        RecordBatchIterator batches = new(data.Records.GetValueOrDefault().Span);
        while (next < to && batches.MoveNext())
        {
            RecordBatch batch = batches.Current;
            Bytes += batch.Size;
            if (batch.BaseOffset.Value > next)
            {
                Skipped?.Invoke(partition.Partition, new OffsetRange(next, Math.Min(batch.BaseOffset.Value, to)));
            }

            Outcome = aborted?.IsAborted(batch) == true ? TransactionOutcome.Aborted
                : !batch.IsTransactional ? TransactionOutcome.None
                : isStable ? TransactionOutcome.Committed
                : TransactionOutcome.Pending;
            if (batch.IsControl)
            {
                aborted?.OnSkipped(batch);
            }
            else
            {
                LatestTime = Math.Max(LatestTime ?? long.MinValue, batch.MaxTimestamp);
                LastTime = batch.MaxTimestamp;
                if (IsWanted(batch) && Visit(batch, partition, next, to, visit) is { } stop)
                {
                    return stop;
                }
            }

            next = Math.Max(next, batch.NextOffset.Value);
        }

        return next > range.Start
            ? Math.Min(next, to)
            : throw new KafkaException(ErrorCode.OffsetNotAvailable, $"{partition} has no batch at offset {next}");
    }

    private bool IsWanted(in RecordBatch batch) => !(isCommitted && Outcome == TransactionOutcome.Aborted)
        && (batch.Compression != CompressionType.None || batch.Bytes.IndexOf(Needle.Span) >= 0);

    /// <summary>Returns the next offset if the visitor has stopped.</summary>
    private long? Visit(in RecordBatch batch, TopicPartition partition, long from, long to, RecordVisitor visit)
    {
        if (!batch.IsCrcValid())
        {
            throw Unreadable(partition, from, "its checksum is wrong");
        }

        RecordReader reader = _scratch.Read(batch, calls.Codecs, DecompressionLimit.Default with { Ratio = 0 });
        while (reader.MoveNext() && reader.Offset.Value < to)
        {
            if (reader.Offset.Value >= from && !visit(batch, reader.Current))
            {
                return reader.Offset.Value + 1;
            }
        }

        return reader.Fault == RecordFault.None ? null : throw Unreadable(partition, from, $"{reader.Fault}");
    }

    private static KafkaException Unreadable(TopicPartition partition, long offset, string reason) => new(
        ErrorCode.CorruptMessage, $"the batch at offset {offset} of {partition} cannot be read: {reason}", true);
}
