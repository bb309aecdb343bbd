using System.Buffers.Binary;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// The timestamp in 8 bytes, then the serialized value. In the changelog, the timestamp is that of the record.
/// </summary>
internal sealed class TimestampedFormat<TValue>(BytesOf<TValue> values) : IValueFormat<ValueAndTimestamp<TValue>>
{
    private const int TimestampBytes = sizeof(long);

    public byte[] Write(ValueAndTimestamp<TValue> value, IReadOnlyList<RecordHeader>? headers = null) =>
        values.Write(value.TimestampMs, value.Value, headers);

    public ValueAndTimestamp<TValue> Read(ReadOnlySpan<byte> stored, IReadOnlyList<RecordHeader>? headers = null)
    {
        ValueAndTimestamp<TValue> row =
            new(values.Read(stored[TimestampBytes..], headers), BinaryPrimitives.ReadInt64BigEndian(stored));
        return headers is null ? row : row with { Headers = headers };
    }

    public ReadOnlyMemory<byte> ToLog(ReadOnlyMemory<byte> stored) => stored[TimestampBytes..];

    public long TimestampOf(ReadOnlySpan<byte> stored, long otherwise) =>
        BinaryPrimitives.ReadInt64BigEndian(stored);

    public byte[] FromLog(byte[] logged, long timestampMs, IReadOnlyList<RecordHeader> headers)
    {
        byte[] stored = new byte[TimestampBytes + logged.Length];
        BinaryPrimitives.WriteInt64BigEndian(stored, timestampMs);
        logged.CopyTo(stored, TimestampBytes);
        return stored;
    }
}
