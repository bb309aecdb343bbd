using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>The serialized value without a timestamp.</summary>
internal sealed class PlainFormat<TValue>(BytesOf<TValue> values) : IValueFormat<TValue>
{
    public byte[] Write(TValue value, IReadOnlyList<RecordHeader>? headers = null) => values.Write(value, headers);

    public TValue Read(ReadOnlySpan<byte> stored, IReadOnlyList<RecordHeader>? headers = null) =>
        values.Read(stored, headers);

    public ReadOnlyMemory<byte> ToLog(ReadOnlyMemory<byte> stored) => stored;

    public long TimestampOf(ReadOnlySpan<byte> stored, long otherwise) => otherwise;

    public byte[] FromLog(byte[] logged, long timestampMs, IReadOnlyList<RecordHeader> headers) => logged;
}
