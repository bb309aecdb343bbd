using System.Text;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>A copy of a record that outlives the response in which it came.</summary>
internal sealed class StoredRecord
{
    public StoredRecord(int partition, in RecordBatch batch, in Record record)
    {
        (Partition, Offset, Timestamp) = (partition, record.Offset.Value, record.Timestamp);
        (Key, Value) = (record.Key.ToArray(), record.Value.ToArray());
        ProducerId = batch.HasProducerId ? batch.Producer.ProducerId : null;
        (IsTransactional, Compression) = (batch.IsTransactional, batch.Compression);
        Size = record.Key.Span.Length + record.Value.Span.Length;
        foreach (RecordHeaderReader header in record.Headers)
        {
            Headers.Add((Encoding.UTF8.GetString(header.Key), header.Value.ToArray()));
            Size += header.Key.Length + header.Value.Span.Length + 1;
        }
    }

    public int Partition { get; }

    public long Offset { get; }

    public long Timestamp { get; }

    public byte[]? Key { get; }

    public byte[]? Value { get; }

    public List<(string Name, byte[]? Value)> Headers { get; } = [];

    public long? ProducerId { get; }

    public bool IsTransactional { get; }

    public CompressionType Compression { get; }

    public int Size { get; }
}
