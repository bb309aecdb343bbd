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
    /// they are atomic, otherwise the first one. Topic hints do not count, so that every commit that fits in Apache
    /// Kafka fits here.
    /// </summary>
    public Memory<byte> Write(in CoordinatorResult result, ref int next, int limit, long timestamp)
    {
        int first = next;
        int end = result.Records.Count;
        Memory<byte> batch = Write(BuilderFor(limit), result, ref next, end, timestamp, hasHints: true);
        if (!batch.IsEmpty || Write(_builder, result, ref next, end, timestamp, hasHints: false).IsEmpty)
        {
            return batch;
        }

        return Write(new RecordBatchBuilder(codecs, Array.MaxLength), result, ref first, next, timestamp, true);
    }

    /// <summary>Writes a transaction marker; empty if it does not fit.</summary>
    public Memory<byte> WriteMarker(CoordinatorTransaction ended, int limit, long timestamp) =>
        EndTransactionBatch.Write(
            BuilderFor(limit), ended.Producer, ended.Marker!.Value, ended.CoordinatorEpoch, timestamp);

    private Memory<byte> Write(
        RecordBatchBuilder builder, in CoordinatorResult result, ref int next, int end, long timestamp, bool hasHints)
    {
        builder.Reset(result.Transaction is { } transaction
            ? new RecordBatchTemplate { Producer = transaction.Producer, IsTransactional = true }
            : new RecordBatchTemplate());
        int first = next;
        while (next < end && TryAppend(builder, result.Records[next], timestamp, hasHints))
        {
            next++;
        }

        if (next == first || (result.IsAtomic && next < end))
        {
            next = first;
            return Memory<byte>.Empty;
        }

        return builder.Build();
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

    private bool TryAppend(RecordBatchBuilder builder, CoordinatorRecord record, long timestamp, bool hasHint)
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

            return builder.TryAppend(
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
