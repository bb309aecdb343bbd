using System.Text;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>The conditions of a search; a record must meet all. They are checked on the stored bytes.</summary>
internal sealed class RecordFilter
{
    private readonly byte[]? _text;
    private readonly byte[]? _headerName;
    private readonly byte[]? _headerValue;
    private readonly long? _until;

    public RecordFilter(Query query)
    {
        Key = PayloadFormat.Parse("key", query.OptionalText("key"), PayloadFormat.Of(query, "keyFormat"));
        _text = Utf8(query.OptionalText("text"));
        string[] header = query.OptionalText("header")?.Split('=', 2) ?? [];
        (_headerName, _headerValue) = (Utf8(header.ElementAtOrDefault(0)), Utf8(header.ElementAtOrDefault(1)));
        (Since, _until) = (query.OptionalInt64("since"), query.OptionalInt64("until"));
        Needle = Key ?? _text ?? _headerValue ?? _headerName;
    }

    public byte[]? Key { get; }

    public long? Since { get; }

    /// <summary>Bytes that every match contains; null if there are none.</summary>
    public byte[]? Needle { get; }

    public bool MatchesAll => Needle is null && Since is null && _until is null;

    public bool Matches(in Record record) =>
        (Key is null || (!record.Key.IsNull && record.Key.Span.SequenceEqual(Key)))
        && !(record.Timestamp < Since) && !(record.Timestamp > _until)
        && (_headerName is null || HasHeader(record))
        && (_text is null || HasText(record));

    private bool HasHeader(in Record record)
    {
        foreach (RecordHeaderReader header in record.Headers)
        {
            if (header.Key.SequenceEqual(_headerName)
                && (_headerValue is null || header.Value.Span.SequenceEqual(_headerValue)))
            {
                return true;
            }
        }

        return false;
    }

    private bool HasText(in Record record)
    {
        foreach (RecordHeaderReader header in record.Headers)
        {
            if (header.Value.Span.IndexOf(_text) >= 0)
            {
                return true;
            }
        }

        return record.Value.Span.IndexOf(_text) >= 0 || record.Key.Span.IndexOf(_text) >= 0;
    }

    private static byte[]? Utf8(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);
}
