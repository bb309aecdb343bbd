using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>Encodes records into batches. Not thread-safe; a batch is valid until the next one is written.</summary>
internal sealed class CoordinatorBatchWriter(CompressionCodecs codecs)
{
    private readonly TopicHints _hints = new();
    private RecordBatchBuilder _builder = new(codecs, RecordBatch.HeaderSize);
    private int _builderLimit;
    private byte[] _scratch = [];

    /// <summary>
    /// Writes records beginning at <paramref name="next"/>, and advances it. Empty if they do not fit: all of them if
    /// they are atomic, otherwise the first one.
    /// </summary>
    public Memory<byte> Write(in CoordinatorResult result, ref int next, int limit, long timestamp)
    {
        Memory<byte> batch = Write(result, ref next, limit, timestamp, hasHints: true);
        // Every commit that fits in Apache Kafka must fit here.
        return batch.IsEmpty ? Write(result, ref next, limit, timestamp, hasHints: false) : batch;
    }

    /// <summary>Writes a transaction marker; empty if it does not fit.</summary>
    public Memory<byte> WriteMarker(CoordinatorTransaction ended, int limit, long timestamp) =>
        EndTransactionBatch.Write(
            BuilderFor(limit), ended.Producer, ended.Marker!.Value, ended.CoordinatorEpoch, timestamp);

    private Memory<byte> Write(in CoordinatorResult result, ref int next, int limit, long timestamp, bool hasHints)
    {
        IReadOnlyList<CoordinatorRecord> records = result.Records;
        BuilderFor(limit).Reset(result.Transaction is { } transaction
            ? new RecordBatchTemplate { Producer = transaction.Producer, IsTransactional = true }
            : new RecordBatchTemplate());
        int first = next;
        while (next < records.Count && TryAppend(records[next], timestamp, hasHints))
        {
            next++;
        }

        if (next == first || (result.IsAtomic && next < records.Count))
        {
            next = first;
            return Memory<byte>.Empty;
        }

        return _builder.Build();
    }

    private RecordBatchBuilder BuilderFor(int limit)
    {
        if (limit != _builderLimit)
        {
            // max.message.bytes of the topic was changed.
            _builder = new RecordBatchBuilder(codecs, limit);
            _builderLimit = limit;
        }

        return _builder;
    }

    private bool TryAppend(CoordinatorRecord record, long timestamp, bool hasHint)
    {
        try
        {
            int keySize = CoordinatorRecordCodec.MeasureKey(record.Key);
            int size = keySize + (record.Value is { } measured ? CoordinatorRecordCodec.MeasureValue(measured) : 0);
            if (size > _builderLimit)
            {
                return false;
            }

            if (size > _scratch.Length)
            {
                _scratch = new byte[Math.Max(size, 2 * _scratch.Length)];
            }

            KafkaWriter writer = new(_scratch.AsSpan(0, size));
            CoordinatorRecordCodec.WriteKey(ref writer, record.Key);
            if (record.Value is { } value)
            {
                CoordinatorRecordCodec.WriteValue(ref writer, value);
            }

            return _builder.TryAppend(
                timestamp,
                _scratch.AsSpan(0, keySize),
                record.IsTombstone ? OptionalBytes.Null : _scratch.AsSpan(keySize, size - keySize),
                _hints.HeadersOf(hasHint ? record.TopicHint : Uuid.Zero));
        }
        catch (ArgumentException)
        {
            // A string exceeds 32,767 bytes, so the record cannot be encoded.
            return false;
        }
    }
}
