using System.Buffers;
using System.Text.Json;
using Barnabas.Client.SchemaRegistry;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// Reads a topic and visits the records that match a filter. For conditions on fields it decodes records that have a
/// schema, and looks each schema up when it first meets it. Not thread-safe.
/// </summary>
internal sealed class RecordMatcher
{
    private const int SchemasMax = 100;

    private readonly TopicReader _reader;
    private readonly SchemaCatalog _schemas;
    private readonly CancellationToken _cancellation;
    private readonly RecordVisitor _check;
    private readonly Dictionary<int, SchemaCatalog.Lookup> _known = [];
    private readonly ArrayBufferWriter<byte> _decoded = new();
    private RecordVisitor? _visit;
    private string? _undecoded;
    private string? _ambiguity;

    /// <summary>The schema for which the current step has stopped, and the record that needs it.</summary>
    private (int Id, long Offset)? _missing;

    public RecordMatcher(ApiCall call, TopicReader reader, SchemaCatalog schemas)
    {
        (_reader, _schemas, _cancellation, _check) = (reader, schemas, call.Cancellation, Check);
        Filter = new RecordFilter(call.Query);
        Gaps = reader.NewGaps();
        Scanner = reader.NewScanner(Filter.Needle, Gaps);
    }

    public RecordFilter Filter { get; }

    public PartitionScanner Scanner { get; }

    public LogGaps Gaps { get; }

    /// <summary>Why some records could not be read or checked.</summary>
    public List<string> Warnings => [.. _reader.Warnings.Append(_undecoded).Append(_ambiguity).OfType<string>()];

    /// <summary>As <see cref="TopicReader.StepAsync"/>, for the matches only.</summary>
    public async Task<long?> StepAsync(int partition, OffsetRange range, RecordVisitor visit)
    {
        (_visit, _missing) = (visit, null);
        long? next = await _reader.StepAsync(Scanner, partition, range, _check);
        if (_missing is not var (id, offset))
        {
            return next;
        }

        _known[id] = await _schemas.FindAsync(id, _cancellation);
        return offset;
    }

    private bool Check(in RecordBatch batch, in Record record)
    {
        if (!Filter.MatchesBytes(record))
        {
            return true;
        }

        foreach (FieldCondition condition in Filter.Conditions)
        {
            bool? holds = condition.Part switch
            {
                RecordPart.Header => condition.HoldsForHeaders(record),
                RecordPart.Key => Holds(condition, record.Key, record.Offset.Value),
                _ => Holds(condition, record.Value, record.Offset.Value),
            };
            if (condition.HasSeenInvalidJson)
            {
                Undecoded("They are not valid JSON.");
            }

            if (holds != true)
            {
                return _missing is null;
            }
        }

        return _visit!(batch, record);
    }

    /// <summary>Null if the bytes cannot be decoded, or not yet.</summary>
    private bool? Holds(FieldCondition condition, OptionalBytes bytes, long offset)
    {
        if (!condition.NeedsJson || !WireFormat.TryReadId(bytes.Span, out int id) || id <= 0)
        {
            return condition.HoldsFor(bytes);
        }

        if (!_known.TryGetValue(id, out SchemaCatalog.Lookup? schema))
        {
            _missing = _schemas.HasRegistry && _known.Count < SchemasMax ? (id, offset) : null;
            return _missing is not null ? null : Undecoded(_schemas.HasRegistry
                ? $"They have more than {SchemasMax} schemas."
                : "They seem to have a schema, and the console knows no schema registry.");
        }

        ReadOnlySpan<byte> body = bytes.Span[WireFormat.PrefixBytes..];
        if (schema.Decoder is null)
        {
            return schema.Error is { } error ? Undecoded(error) : condition.HoldsFor(body);
        }

        try
        {
            _decoded.ResetWrittenCount();
            using (Utf8JsonWriter json = new(_decoded))
            {
                schema.Decoder.Decode(body, json);
            }

            if (_ambiguity is null && schema.Decoder.AmbiguityOf(body) is { } ambiguity)
            {
                _ambiguity = $"The filter may be wrong about some records of schema {id}. {ambiguity}";
            }

            return condition.HoldsFor(_decoded.WrittenSpan);
        }
        catch (FormatException)
        {
            return Undecoded($"They do not fit schema {id}.");
        }
    }

    private bool? Undecoded(string reason)
    {
        _undecoded ??= $"The fields of some records were not checked. {reason}";
        return null;
    }
}
