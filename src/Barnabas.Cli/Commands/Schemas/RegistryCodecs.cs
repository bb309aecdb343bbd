using System.Text.Json.Nodes;
using Barnabas.Schemas;

namespace Barnabas.Cli;

/// <summary>Makes the codecs for the schemas of a registry. Its methods block.</summary>
internal sealed class RegistryCodecs(RegistryConnection registry)
{
    /// <summary>The property that says how the indexes of nested Protobuf messages are numbered.</summary>
    public const string MapEntriesKey = "protobuf.map.entries";

    private const int ReferencesMax = 1000;

    /// <summary>Null if <see cref="MapEntriesKey"/> is not set.</summary>
    public static MapEntryCounting? CountingOf(IReadOnlyDictionary<string, string> properties) =>
        properties.GetValueOrDefault(MapEntriesKey)?.Trim().ToLowerInvariant() switch
        {
            null => null,
            "declared" => MapEntryCounting.Declared,
            "none" => MapEntryCounting.None,
            "all" => MapEntryCounting.All,
            _ => throw new CommandFailure(
                $"{MapEntriesKey} must be declared (Java, Python), none (JavaScript) or all (Go)."),
        };

    /// <summary>Null if there is no such thing.</summary>
    public JsonNode? Find(string path) => registry.FindStrictlyAsync(path).GetAwaiter().GetResult();

    public JsonNode Post(string path, JsonNode body) =>
        registry.SendAsync(HttpMethod.Post, path, body).GetAwaiter().GetResult();

    /// <summary>The subject lets the registry find an id in another context.</summary>
    public static string PathOf(SchemaTag tag, string subject) =>
        tag.Uuid is null ? $"schemas/ids/{tag}?subject={Uri.EscapeDataString(subject)}" : $"schemas/guids/{tag}";

    /// <param name="schema">As in a request or a response.</param>
    /// <param name="subject">Gives references their context if the schema names no subject.</param>
    /// <param name="counting">See <see cref="RecordCodec.With"/>.</param>
    /// <exception cref="InvalidSchemaException">It is malformed, or lacks a reference.</exception>
    public RecordCodec CodecOf(JsonNode schema, string? subject, MapEntryCounting? counting)
    {
        int references = 0;
        RecordCodec codec = RecordCodec.Of(Read(schema, subject), reference =>
        {
            string version = reference.Version < 0 ? "latest" : $"{reference.Version}";
            return ++references > ReferencesMax
                ? throw new InvalidSchemaException($"it refers to more than {ReferencesMax} others")
                : Read(
                    Find($"{RegistryConnection.PathOf(reference.Subject)}/versions/{version}?deleted=true")
                        ?? throw new InvalidSchemaException(
                            $"the registry has no version {version} of {reference.Subject}"),
                    reference.Subject);
        });
        return counting is { } chosen ? codec.With(chosen) : codec;
    }

    private static StoredSchema Read(JsonNode schema, string? subject) => new(
        schema.Members()["schemaType"]?.ToString() switch
        {
            null or "AVRO" => SchemaFormat.Avro,
            "PROTOBUF" => SchemaFormat.Protobuf,
            "JSON" => SchemaFormat.Json,
            var other => throw new InvalidSchemaException($"the format {other} is not supported"),
        },
        schema.Field("schema"),
        [
            .. schema["references"].Items().Select(reference => new StoredSchema.Reference(
                reference.Field("name"),
                SubjectContext.Resolve(
                    reference.Field("subject"), SubjectContext.PrefixOf(schema["subject"]?.ToString() ?? subject)),
                int.TryParse(reference!["version"]?.ToString(), out int version) ? version : -1)),
        ]);
}
