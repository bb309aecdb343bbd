using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>The queue of a partition, with the types of its source.</summary>
internal sealed class PartitionQueue<TKey, TValue>(
    TopicPartition partition,
    SourceNode<TKey, TValue> source,
    TaskContext task,
    BytesOf<TKey> keys,
    BytesOf<TValue> values,
    TimestampExtractor<TKey, TValue>? extractor,
    ErrorHandlers errors)
    : PartitionQueue(partition)
{
    private readonly RecordRing _records = new();

    /// <summary>The first of <see cref="_records"/>, deserialized.</summary>
    private Record<TKey, TValue> _head;

    private ConsumeResult _processed;
    private Offset? _afterLast;

    public override int Count => _records.Count;

    public override Offset? NextOffset => Count > 0 ? _records.First.Offset : _afterLast;

    public override ConsumeResult Processed => _processed;

    public override void Add(in ConsumeResult record)
    {
        _records.Add(record);
        if (Count == 1)
        {
            ReadHead();
        }
    }

    public override void ProcessHead()
    {
        Record<TKey, TValue> record = _head;
        PartitionTimeMs = Math.Max(PartitionTimeMs, record.TimestampMs);
        _processed = _records.First;
        RemoveFirst();
        ReadHead();
        task.StreamTimeMs = Math.Max(task.StreamTimeMs, record.TimestampMs);
        task.Input = this;
        task.Current = new RecordContext(
            Partition.Topic, Partition.Partition, _processed.Offset.Value, record.TimestampMs, record.Headers);
        if (ClientTraces.IsOn)
        {
            ProcessTraced(record, _processed);
        }
        else
        {
            source.Process(record);
        }

        task.Input = null;
    }

    /// <summary>
    /// Processes a record within a span of its own, so that the records it leads to belong to the same trace.
    /// </summary>
    private void ProcessTraced(in Record<TKey, TValue> record, in ConsumeResult from)
    {
        using Activity? span = ClientTraces.StartProcessing(from, task.ApplicationId);
        IReadOnlyList<RecordHeader> headers =
            span is null ? record.Headers : ClientTraces.With(span, record.Headers);

        // Results that wait in a cache are sent after the span, but keep the headers.
        task.Current = task.Current with { Headers = headers };
        try
        {
            source.Process(record.WithHeaders(headers));
        }
        catch (Exception error)
        {
            span?.SetStatus(ActivityStatusCode.Error, error.Message);
            throw;
        }
    }

    /// <summary>Deserializes the next valid record, skipping invalid ones.</summary>
    private void ReadHead()
    {
        bool isRead = false;
        while (Count > 0 && !isRead)
        {
            try
            {
                isRead = TryRead(_records.First, out _head);
            }
            finally
            {
                // Also if the error leaves the task: a test driver goes on with the next record.
                if (!isRead)
                {
                    RemoveFirst();
                }
            }
        }

        HeadTimestampMs = _head.TimestampMs;
    }

    private void RemoveFirst()
    {
        _afterLast = _records.First.Offset + 1;
        _records.RemoveFirst();
    }

    private bool TryRead(in ConsumeResult from, out Record<TKey, TValue> record)
    {
        record = default;
        try
        {
            Maybe<TKey> key = keys.Read(from.Key, from.Headers);
            Maybe<TValue> value = values.Read(from.Value, from.Headers);
            record = new Record<TKey, TValue>(key, value, from.TimestampMs, from.Headers);
        }
        catch (Exception failure) when (errors.Skips(ErrorStage.Deserialization, source.Name, from, failure))
        {
            Drop(from, DropReason.Unreadable);
            return false;
        }

        long timestamp = extractor?.Invoke(record, PartitionTimeMs) ?? TimestampOf(from);
        record = record.WithTimestamp(timestamp);
        if (timestamp < 0)
        {
            Drop(from, DropReason.NoTimestamp);
            return false;
        }

        return true;
    }

    private void Drop(in ConsumeResult from, DropReason reason) => task.Drop(reason, new RecordContext(
        Partition.Topic, Partition.Partition, from.Offset.Value, from.TimestampMs, from.Headers));

    private static long TimestampOf(in ConsumeResult from) => from.TimestampMs >= 0
        ? from.TimestampMs
        : throw new StreamsException(
            $"The record at offset {from.Offset} of {from.Partition} has no timestamp. Its producer is older than "
            + "Kafka 0.10, or it set a negative one; give the source a timestamp extractor to process it.");
}
