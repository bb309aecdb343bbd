using System.Runtime.CompilerServices;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Registry;

/// <summary>Checks the keys or the values of one batch. Null passes, so that tombstones do.</summary>
/// <param name="rule">Null if this part is not checked.</param>
/// <param name="deadline">Needed only for bodies.</param>
internal struct RecordCheck(
    string topic,
    bool isKey,
    SchemaRules.Part? rule,
    IReadOnlyDictionary<SchemaTag, KnownSchema> schemas,
    Deadline? deadline = null)
{
    // The last record's schema and type, whose subject was right. Most batches have only one.
    private SchemaTag _lastTag;
    private KnownSchema? _lastSchema;
    private string? _lastName;

    /// <summary>The last id, if the rule asks for nothing else.</summary>
    private int? _sufficientId;

    /// <summary>A record was refused for the time that a pattern took.</summary>
    public bool HasTimedOut { get; private set; }

    private readonly string Part => isKey ? "key" : "value";

    /// <summary>Null if the record's part is not checked, or names no schema.</summary>
    public readonly SchemaTag? TagOf(Record record) =>
        rule is not null && !BytesOf(record).IsNull && TryReadTag(record, out SchemaTag tag, out _, out _) ? tag : null;

    /// <summary>Null if it is valid.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public string? ProblemOf(in Record record) => rule is null
        || (_sufficientId is { } id && record.HeaderCount == 0 && SchemaTag.HasId(BytesOf(record).Span, id))
            ? null
            : Examine(record);

    private string? Examine(in Record record)
    {
        if (BytesOf(record).IsNull)
        {
            return null;
        }

        if (!TryReadTag(record, out SchemaTag tag, out ReadOnlySpan<byte> data, out bool isInHeader))
        {
            return isInHeader
                ? $"the header for the {Part}'s schema has neither an id nor a GUID"
                : $"the {Part} does not begin with a schema id";
        }

        bool needsData = rule is not { Subject: SchemaRules.Strategy.TopicName, ChecksBody: false };
        if (!needsData && _lastSchema is not null && tag == _lastTag)
        {
            return null;
        }

        try
        {
            // In a header, the tag is followed by the path to a Protobuf message.
            return ProblemOf(tag, !isInHeader || !needsData ? data : (byte[])[.. data, .. BytesOf(record).Span]);
        }
        catch (FormatException failure)
        {
            HasTimedOut |= failure.InnerException is TimeoutException;
            return $"the {Part} does not fit schema {tag}: {failure.Message}";
        }
    }

    private string? ProblemOf(SchemaTag tag, ReadOnlySpan<byte> data)
    {
        bool isByTopic = rule!.Subject == SchemaRules.Strategy.TopicName;
        KnownSchema? schema = _lastSchema is not null && tag == _lastTag ? _lastSchema : schemas.GetValueOrDefault(tag);
        string? name = isByTopic ? Part : RegisteredName(schema, data);
        if (schema is null || !ReferenceEquals(schema, _lastSchema) || name != _lastName)
        {
            // The producer may not be allowed to see other schemas, so the message does not reveal which ids exist.
            if (name is null || schema?.Subjects.Contains(SubjectOf(name)) != true)
            {
                return $"the {Part} has schema {tag}, which is not registered under the subject " + rule.Subject switch
                {
                    SchemaRules.Strategy.TopicName => $"{topic}-{Part}",
                    SchemaRules.Strategy.RecordName => "that is the name of its record",
                    _ => $"that is {topic}- and the name of its record",
                };
            }

            (_lastTag, _lastSchema, _lastName) = (tag, schema, name);
            _sufficientId = isByTopic && !rule.ChecksBody && tag.Uuid is null ? tag.Id : null;
        }

        if (!rule.ChecksBody)
        {
            return null;
        }

        deadline!.ThrowIfExpired();
        if (isByTopic && schema.Duplicates?.GetValueOrDefault(SubjectOf(Part)) is { } own)
        {
            schema = own;
        }

        schema.Codec?.Validate(data, BudgetFor(data));
        return schema.Codec is null ? $"the {Part} has schema {tag}, which cannot be read: {schema.Problem}" : null;
    }

    /// <summary>Of the names that the record may have, one whose subject has the schema; else null.</summary>
    private readonly string? RegisteredName(KnownSchema? schema, ReadOnlySpan<byte> data)
    {
        foreach (string? name in schema?.Codec?.NamesOf(data, rule!.ChecksBody ? BudgetFor(data) : null) ?? [])
        {
            if (name is not null && schema!.Subjects.Contains(SubjectOf(name)))
            {
                return name;
            }
        }

        return null;
    }

    private readonly string SubjectOf(string name) =>
        rule!.Subject == SchemaRules.Strategy.RecordName ? name : $"{topic}-{name}";

    private readonly WorkBudget BudgetFor(ReadOnlySpan<byte> data) =>
        new(RecordCodec.StepsFor(data.Length)) { Checkpoint = deadline!.ThrowIfExpired };

    private readonly OptionalBytes BytesOf(in Record record) => isKey ? record.Key : record.Value;

    /// <summary>As in deserializers, the last header wins over the beginning of the data.</summary>
    private readonly bool TryReadTag(
        in Record record, out SchemaTag tag, out ReadOnlySpan<byte> rest, out bool isInHeader)
    {
        ReadOnlySpan<byte> source = BytesOf(record).Span;
        isInHeader = false;
        foreach (RecordHeaderReader header in record.Headers)
        {
            if (Ascii.Equals(header.Key, isKey ? SchemaTag.KeyHeader : SchemaTag.ValueHeader))
            {
                isInHeader = !header.Value.IsNull;
                source = isInHeader ? header.Value.Span : BytesOf(record).Span;
            }
        }

        return SchemaTag.TryRead(source, out tag, out rest);
    }
}
