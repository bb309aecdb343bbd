using System.Diagnostics.CodeAnalysis;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>
/// The fetched data of one partition. Batches are verified and decoded one at a time, on demand, to limit the memory
/// for decoded records. Not thread-safe.
/// </summary>
/// <remarks>
/// Keys and values reference the response buffer if it is small or the application reads them at once. Those of other
/// large responses and of compressed batches are copied, because their buffers are reused.
/// </remarks>
internal sealed class FetchedPartition
{
    private readonly ConsumerOptions _options;
    private readonly TopicPartition _partition;
    private readonly ReadOnlyMemory<byte> _records;
    private readonly RecordScratch _scratch;
    private readonly AbortedTransactions? _aborted;
    private readonly ResponseMemory _response;
    private readonly RecordMemory _memory;
    // The copies of the records that were decoded last.
    private readonly List<byte[]> _chunks = [];
    private int _position;

    public FetchedPartition(
        ConsumerOptions options,
        TopicPartition partition,
        ReadOnlyMemory<byte> records,
        IReadOnlyList<AbortedTransaction>? aborted,
        RecordScratch scratch,
        ResponseMemory response,
        RecordMemory memory,
        long fetchOffset)
    {
        _options = options;
        _partition = partition;
        _records = records;
        _scratch = scratch;
        _response = response.Share();
        _memory = memory;
        _aborted =
            options.IsolationLevel == IsolationLevel.ReadCommitted ? new AbortedTransactions(aborted ?? []) : null;
        NextOffset = fetchOffset;
    }

    /// <summary>The offset after the last decoded or skipped batch, where the next fetch starts.</summary>
    public long NextOffset { get; private set; }

    /// <summary>The leader epoch of the last decoded or skipped batch.</summary>
    public LeaderEpoch LastEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>True if no complete batch is left.</summary>
    public bool IsAtEnd => RecordBatch.Probe(_records.Span[_position..], out _) == BatchFrame.Partial;

    /// <summary>Releases the response buffer. The object must not be used afterwards.</summary>
    public void Release()
    {
        _memory.Finished(_chunks);
        _memory.Finished(_response);
    }

    /// <summary>
    /// Appends the records of the next batch that has records for the application, which has got all earlier ones.
    /// Returns false if no complete batch is left; brokers may truncate the last batch of a response.
    /// </summary>
    /// <exception cref="KafkaException">
    /// The batch is corrupt, exceeds the decompression limit, or uses an unsupported codec. It is not skipped: the next
    /// call throws again.
    /// </exception>
    public bool TryDecodeBatch(List<ConsumeResult> results)
    {
        _memory.Finished(_chunks);
        while (true)
        {
            ReadOnlySpan<byte> rest = _records.Span[_position..];
            BatchFrame frame = RecordBatch.Probe(rest, out int size);
            if (frame == BatchFrame.Partial)
            {
                return false;
            }

            if (frame != BatchFrame.Whole)
            {
                throw Corrupt($"{frame}");
            }

            RecordBatch batch = new(rest[..size]);
            if (_options.CheckCrcs && !batch.IsCrcValid())
            {
                throw Corrupt("wrong checksum");
            }

            int before = results.Count;
            bool isAborted = _aborted?.IsAborted(batch) ?? false;
            if (!batch.IsControl && !isAborted)
            {
                Decode(batch, _records.Slice(_position, size), results);
            }
            else
            {
                _aborted?.OnSkipped(batch);
            }

            _position += size;
            NextOffset = Math.Max(NextOffset, batch.NextOffset.Value);
            LastEpoch = batch.PartitionLeaderEpoch;
            if (results.Count > before)
            {
                return true;
            }
        }
    }

    /// <summary>
    /// The offsets of the batch for which <see cref="TryDecodeBatch"/> has thrown; none if its length is invalid. Its
    /// header may be damaged, so they are limited by both its last offset and its number of records.
    /// </summary>
    public (long Start, long End) OffsetsOfUnreadableBatch()
    {
        ReadOnlySpan<byte> rest = _records.Span[_position..];
        if (RecordBatch.Probe(rest, out int size) != BatchFrame.Whole)
        {
            return default;
        }

        RecordBatch batch = new(rest[..size]);
        long start = batch.BaseOffset.Value;
        return (start, start + Math.Min(batch.LastOffsetDelta + 1L, batch.RecordCount));
    }

    /// <summary>
    /// Skips the batch for which <see cref="TryDecodeBatch"/> has thrown, and everything after it if its length is
    /// invalid. Returns the offset at which the next batch begins; null if there is none.
    /// </summary>
    public long? SkipUnreadableBatch()
    {
        bool hasLength = RecordBatch.Probe(_records.Span[_position..], out int size) == BatchFrame.Whole;
        _position = hasLength ? _position + size : _records.Length;
        ReadOnlySpan<byte> rest = _records.Span[_position..];
        return RecordBatch.Probe(rest, out size) == BatchFrame.Whole
            ? new RecordBatch(rest[..size]).BaseOffset.Value
            : null;
    }

    private void Decode(RecordBatch batch, ReadOnlyMemory<byte> source, List<ConsumeResult> results)
    {
        DecompressionLimit limit = new(_options.DecompressedBatchBytesMax, 0);
        RecordReader reader = _scratch.Read(batch, _options.Codecs, limit);
        bool copy = (_response.IsBorrowed && !_memory.IsReused) || batch.Compression != CompressionType.None;
        RecordCopies copies = new(_memory, _chunks);
        int before = results.Count;
        int left = batch.RecordCount;
        while (reader.MoveNext())
        {
            Record record = reader.Current;
            left--;
            if (record.Offset.Value < NextOffset)
            {
                // The fetch position is within the batch; skip the records before it.
                continue;
            }

            if (copy)
            {
                copies.Reserve(record.Key.Span.Length + record.Value.Span.Length, left + 1);
            }

            results.Add(new ConsumeResult
            {
                Partition = _partition,
                Offset = record.Offset,
                TimestampMs = record.Timestamp,
                IsLogAppendTime = batch.TimestampType == TimestampType.LogAppendTime,
                LeaderEpoch = batch.PartitionLeaderEpoch,
                Key = Copy(record.Key, source, ref copies, copy),
                Value = Copy(record.Value, source, ref copies, copy),
                Headers = HeadersOf(record),
            });
        }

        if (reader.Fault != RecordFault.None)
        {
            results.RemoveRange(before, results.Count - before);
            throw reader.Fault switch
            {
                RecordFault.LimitExceeded => new KafkaException(
                    ErrorCode.RecordListTooLarge,
                    $"{_partition}: the batch at offset {batch.BaseOffset.Value} is larger than {limit.Bytes} bytes"),
                RecordFault.UnknownCodec => new KafkaException(
                    ErrorCode.UnsupportedCompressionType,
                    $"{_partition}: no codec for the {batch.Compression} batch at offset {batch.BaseOffset.Value}"),
                _ => Corrupt($"{reader.Fault}"),
            };
        }
    }

    private static ReadOnlyMemory<byte>? Copy(
        OptionalBytes bytes, ReadOnlyMemory<byte> source, ref RecordCopies copies, bool copy)
    {
        if (bytes.IsNull)
        {
            return null;
        }

        if (copy)
        {
            return copies.Copy(bytes.Span);
        }

        // Overlaps returns false for an empty span.
        return source.Span.Overlaps(bytes.Span, out int at)
            ? source.Slice(at, bytes.Span.Length)
            : ReadOnlyMemory<byte>.Empty;
    }

    private static RecordHeader[] HeadersOf(Record record)
    {
        if (record.HeaderCount == 0)
        {
            return [];
        }

        RecordHeader[] headers = new RecordHeader[record.HeaderCount];
        int index = 0;
        foreach (RecordHeaderReader header in record.Headers)
        {
            // Not a conditional expression, which would convert null to an empty ReadOnlyMemory.
            ReadOnlyMemory<byte>? value = null;
            if (!header.Value.IsNull)
            {
                value = header.Value.Span.ToArray();
            }

            headers[index++] = new RecordHeader(Encoding.UTF8.GetString(header.Key), value);
        }

        return headers;
    }

    [SuppressMessage("Performance", "CA1822", Justification = "Reads the partition.")]
    private KafkaException Corrupt(string reason) => new(
        ErrorCode.CorruptMessage,
            $"{_partition}: the batch after offset {NextOffset - 1} is corrupt: {reason}", isFatal: true);
}
