using System.Text;
using Barnabas.Client;
using Barnabas.Schemas;

namespace Barnabas.Cli;

/// <summary>Converts the keys and values that name a schema of a registry to JSON. Others stay as they are.</summary>
internal sealed class SchemaDeserializer(
    RegistryConnection registry, IReadOnlyDictionary<string, string> properties, Messages messages)
{
    private const int CachedMax = 1000;

    private readonly RegistryCodecs _codecs = new(registry);
    private readonly MapEntryCounting? _counting = RegistryCodecs.CountingOf(properties);
    private readonly Dictionary<(SchemaTag, string Subject), Lookup> _lookups = [];

    private readonly string? _idSeparator =
        "true".Equals(properties.GetValueOrDefault("print.schema.ids")?.Trim(), StringComparison.OrdinalIgnoreCase)
            ? properties.GetValueOrDefault("schema.id.separator", "\t")
            : null;

    /// <summary>True for the class of one of Confluent's formatters or deserializers.</summary>
    public static bool IsNamedBy(string? name) => name?[(name.LastIndexOf('.') + 1)..]
        is "AvroMessageFormatter" or "ProtobufMessageFormatter" or "JsonSchemaMessageFormatter"
        or "KafkaAvroDeserializer" or "KafkaProtobufDeserializer" or "KafkaJsonSchemaDeserializer";

    /// <exception cref="CommandFailure">The record cannot be decoded, or the registry has failed.</exception>
    public ReadOnlyMemory<byte>? Deserialize(in ConsumeResult record, bool isKey)
    {
        ReadOnlyMemory<byte>? bytes = isKey ? record.Key : record.Value;
        string name = isKey ? SchemaTag.KeyHeader : SchemaTag.ValueHeader;
        ReadOnlyMemory<byte>? header = record.Headers.LastOrDefault(candidate => candidate.Key == name).Value;
        // Small big-endian numbers begin like a schema id, but that is never 0.
        if (bytes is not { } stored
            || !SchemaTag.TryRead((header ?? stored).Span, out SchemaTag tag, out ReadOnlySpan<byte> rest)
            || tag is { Uuid: null, Id: <= 0 })
        {
            return bytes;
        }

        string part = isKey ? "key" : "value";
        Lookup lookup = Find(tag, $"{record.Partition.Topic}-{part}");
        RecordCodec codec = lookup.Codec ?? throw new CommandFailure($"the {part} has schema {tag}, {lookup.Problem}");
        byte[] data = header is null ? [.. rest] : [.. rest, .. stored.Span];
        try
        {
            byte[] json = Schemas.JsonText.ToBytes(writer => codec.Decode(data, writer, JsonStyle.Standard));
            if (codec.AmbiguityOf(data) is { } ambiguity)
            {
                messages.WarningOnce($"Schema {tag}, in {part}s of {record.Partition.Topic}: {ambiguity} "
                    + $"To name the writer's numbering, set {RegistryCodecs.MapEntriesKey} to declared, none or all.");
            }

            return _idSeparator is null ? json : [.. json, .. Encoding.UTF8.GetBytes($"{_idSeparator}{tag}")];
        }
        catch (FormatException failure)
        {
            throw new CommandFailure($"the {part} does not fit schema {tag}: {failure.Message}");
        }
    }

    private Lookup Find(SchemaTag tag, string subject)
    {
        if (_lookups.TryGetValue((tag, subject), out Lookup? lookup))
        {
            return lookup;
        }

        try
        {
            // An unknown id is not remembered: it may be registered later.
            if (_codecs.Find(RegistryCodecs.PathOf(tag, subject)) is not { } schema)
            {
                return new(null, "which the registry does not know");
            }

            lookup = new(_codecs.CodecOf(schema, subject, _counting), null);
        }
        catch (InvalidSchemaException failure)
        {
            lookup = new(null, $"which cannot be read: {failure.Message}");
        }
        catch (CommandFailure failure)
        {
            throw new CommandFailure(failure.Message) { IsOutage = true };
        }

        if (_lookups.Count == CachedMax)
        {
            _lookups.Clear();
        }

        return _lookups[(tag, subject)] = lookup;
    }

    private sealed record Lookup(RecordCodec? Codec, string? Problem);
}
