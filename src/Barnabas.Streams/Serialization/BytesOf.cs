using System.Buffers;
using System.Buffers.Binary;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Serializes and deserializes the keys or values of one topic, with a reused buffer. Not thread-safe.
/// </summary>
/// <param name="serde">The serde.</param>
/// <param name="topic">The topic passed to the serde; for a store, its changelog topic, as in Java.</param>
/// <param name="isKey">True for keys, false for values.</param>
internal sealed class BytesOf<T>(ISerde<T> serde, string topic, bool isKey = false)
{
    /// <summary>A buffer with a larger capacity, in bytes, is released after use.</summary>
    private const int KeptBytesMax = 1 << 20;

    private readonly SerializationContext _context = new(topic, isKey, []);
    private ArrayBufferWriter<byte> _buffer = new(64);

    public byte[] Write(T value, IReadOnlyList<RecordHeader>? headers = null) => Write(value, With(headers));

    /// <summary>The serialized value in the reused buffer, valid until the next call.</summary>
    public ReadOnlySpan<byte> Borrow(T value) => Serialize(value, _context).Span;

    /// <summary>
    /// A serialized key or value of a record with these headers, in the reused buffer, valid until the next call.
    /// </summary>
    public ReadOnlyMemory<byte>? Borrow(Maybe<T> value, IReadOnlyList<RecordHeader> headers)
    {
        if (!value.HasValue)
        {
            return null;
        }

        return Serialize(value.Value, _context with { Headers = headers });
    }

    /// <summary>Writes the timestamp in 8 bytes, then the value.</summary>
    public byte[] Write(long timestampMs, T value, IReadOnlyList<RecordHeader>? headers = null)
    {
        _buffer.ResetWrittenCount();
        BinaryPrimitives.WriteInt64BigEndian(_buffer.GetSpan(sizeof(long)), timestampMs);
        _buffer.Advance(sizeof(long));
        return Finish(value, With(headers)).ToArray();
    }

    public byte[]? Write(Maybe<T> value) => value.HasValue ? Write(value.Value, _context) : null;

    public T Read(ReadOnlySpan<byte> bytes, IReadOnlyList<RecordHeader>? headers = null) =>
        serde.Deserialize(bytes, With(headers));

    public Maybe<T> Read(byte[]? bytes) => bytes is null ? default : new Maybe<T>(serde.Deserialize(bytes, _context));

    /// <summary>Deserializes a key or value of a record with these headers.</summary>
    public Maybe<T> Read(ReadOnlyMemory<byte>? bytes, IReadOnlyList<RecordHeader> headers) => bytes is { } present
        ? new Maybe<T>(serde.Deserialize(present.Span, _context with { Headers = headers }))
        : default;

    private SerializationContext With(IReadOnlyList<RecordHeader>? headers) =>
        headers is null ? _context : _context with { Headers = headers };

    private byte[] Write(T value, in SerializationContext context) => Serialize(value, context).ToArray();

    private ReadOnlyMemory<byte> Serialize(T value, in SerializationContext context)
    {
        // A serde that threw may have left data in the buffer.
        _buffer.ResetWrittenCount();
        return Finish(value, context);
    }

    private ReadOnlyMemory<byte> Finish(T value, in SerializationContext context)
    {
        serde.Serialize(value, _buffer, context);
        ReadOnlyMemory<byte> bytes = _buffer.WrittenMemory;
        if (_buffer.Capacity > KeptBytesMax)
        {
            _buffer = new ArrayBufferWriter<byte>(64);
        }

        return bytes;
    }
}
