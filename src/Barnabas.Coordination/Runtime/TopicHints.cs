using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// The header with a record's <see cref="CoordinatorRecord.TopicHint"/>. Apache Kafka and earlier releases ignore it,
/// and the value stays what Kafka 3.9 writes, which monitoring tools decode.
/// </summary>
internal sealed class TopicHints
{
    private static readonly byte[] Key = "topic.hint"u8.ToArray();

    private readonly byte[] _id = new byte[Uuid.Size];
    private readonly RecordHeader[] _headers;

    public TopicHints() => _headers = [new RecordHeader(Key, _id)];

    /// <summary>Zero if the record has none.</summary>
    public static Uuid Read(scoped in Record record)
    {
        RecordHeaderReader headers = record.Headers;
        while (headers.MoveNext())
        {
            if (headers.Key.SequenceEqual(Key) && headers.Value.Span.Length == Uuid.Size)
            {
                return Uuid.Read(headers.Value.Span);
            }
        }

        return Uuid.Zero;
    }

    /// <summary>Empty for zero. Valid until the next call.</summary>
    public ReadOnlySpan<RecordHeader> HeadersOf(Uuid hint)
    {
        if (hint.IsZero)
        {
            return [];
        }

        hint.Write(_id);
        return _headers;
    }
}
