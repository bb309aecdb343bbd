using Barnabas.Schemas;

namespace Barnabas.Cli;

/// <summary>The properties of the line reader that concern schemas, with the names of Confluent's tools.</summary>
/// <param name="reader">The class that <c>--line-reader</c> names.</param>
internal sealed class SchemaProperties(IReadOnlyDictionary<string, string> properties, string topic, string? reader)
{
    /// <summary>Each follows "key." or "value.".</summary>
    private static readonly string[] Sources = ["schema", "schema.file", "schema.id"];
    private static readonly string[] Details =
        ["schema.type", "schema.full.name", "refs", "subject", "subject.name.strategy"];

    private static readonly string[] Shared =
    [
        "auto.register", "auto.register.schemas", "use.latest.version", "normalize.schemas", "json.fail.invalid.schema",
        "key.serializer", RegistryCodecs.MapEntriesKey,
    ];

    public string Topic => topic;

    /// <summary>Null unless the line reader is one of Confluent's.</summary>
    public string? FormatOfReader { get; } = reader?.Split('.')[^1] switch
    {
        "AvroMessageReader" => "AVRO",
        "ProtobufMessageReader" => "PROTOBUF",
        "JsonSchemaMessageReader" => "JSON",
        _ => null,
    };

    public bool UsesLatestVersion => Flag("use.latest.version") ?? false;

    public bool Registers => Flag("auto.register.schemas") ?? Flag("auto.register") ?? true;

    public bool Normalizes => Flag("normalize.schemas") ?? false;

    public MapEntryCounting? MapEntries => RegistryCodecs.CountingOf(properties);

    public bool SkipsJsonValidation => Flag("json.fail.invalid.schema") == false;

    /// <summary>Also true if only the registry is named, so that the lack of a schema is an error.</summary>
    public bool EncodesValues => HasSource("value") || UsesLatestVersion
        || (!HasSource("key") && (FormatOfReader is not null || properties.Keys.Any(Includes)));

    public bool EncodesKeys => Find("key.serializer")?.Split('.')[^1] switch
    {
        "StringSerializer" or "ByteArraySerializer" => false,
        null => HasSource("key") || UsesLatestVersion,
        _ => throw new CommandFailure("key.serializer must be StringSerializer or ByteArraySerializer."),
    };

    public static bool Includes(string key) => Shared.Contains(key) || RegistryConnection.IsSetting(key)
        || (key.Split('.', 2) is ["key" or "value", var name] && (Sources.Contains(name) || Details.Contains(name)));

    public string? Find(string key) => properties.GetValueOrDefault(key)?.Trim();

    private bool HasSource(string part) => Sources.Count(name => properties.ContainsKey($"{part}.{name}")) switch
    {
        0 => false,
        1 => true,
        _ => throw new CommandFailure($"Set only one of {part}.schema, {part}.schema.file and {part}.schema.id."),
    };

    private bool? Flag(string key) => Find(key) is not { } text ? null
        : bool.TryParse(text, out bool value) ? value
        : throw new CommandFailure($"{key} must be true or false.");
}
