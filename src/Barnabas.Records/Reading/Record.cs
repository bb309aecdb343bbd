using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>A view of one record. Valid as long as the bytes it was read from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct Record
{
    private readonly ReadOnlySpan<byte> _headers;

    internal Record(
        Offset offset,
        long timestamp,
        OptionalBytes key,
        OptionalBytes value,
        int headerCount,
        ReadOnlySpan<byte> headers)
    {
        Offset = offset;
        Timestamp = timestamp;
        Key = key;
        Value = value;
        HeaderCount = headerCount;
        _headers = headers;
    }

    public Offset Offset { get; }

    /// <summary>Milliseconds since 1970, or -1. With log append time it is the timestamp of the batch.</summary>
    public long Timestamp { get; }

    public OptionalBytes Key { get; }

    public OptionalBytes Value { get; }

    public int HeaderCount { get; }

    /// <summary>The encoded headers, without their count.</summary>
    internal ReadOnlySpan<byte> HeaderBytes => _headers;

    /// <summary>The headers in order; the reader has already validated them.</summary>
    public RecordHeaderReader Headers => new(_headers, HeaderCount);
}
