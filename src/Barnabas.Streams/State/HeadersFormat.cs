using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// <see cref="RowHeaders"/>, then the row in another format. In the changelog, the headers are those of the record.
/// </summary>
/// <param name="inner">The format of the rest.</param>
/// <param name="headersOf">Returns the headers to be stored with a value.</param>
internal sealed class HeadersFormat<TRow>(
    IValueFormat<TRow> inner, Func<TRow, IReadOnlyList<RecordHeader>> headersOf) : IValueFormat<TRow>
{
    public byte[] Write(TRow value, IReadOnlyList<RecordHeader>? headers = null)
    {
        IReadOnlyList<RecordHeader> own = headersOf(value);
        return RowHeaders.Prepend(own, inner.Write(value, own));
    }

    public TRow Read(ReadOnlySpan<byte> stored, IReadOnlyList<RecordHeader>? headers = null)
    {
        IReadOnlyList<RecordHeader> own = RowHeaders.Take(ref stored);
        return inner.Read(stored, own);
    }

    public ReadOnlyMemory<byte> ToLog(ReadOnlyMemory<byte> stored) =>
        inner.ToLog(stored[^RowHeaders.Skip(stored.Span).Length..]);

    public long TimestampOf(ReadOnlySpan<byte> stored, long otherwise) =>
        inner.TimestampOf(RowHeaders.Skip(stored), otherwise);

    public IReadOnlyList<RecordHeader> HeadersOf(ReadOnlySpan<byte> stored) => RowHeaders.Take(ref stored);

    public byte[] FromLog(byte[] logged, long timestampMs, IReadOnlyList<RecordHeader> headers) =>
        RowHeaders.Prepend(headers, inner.FromLog(logged, timestampMs, headers));
}
