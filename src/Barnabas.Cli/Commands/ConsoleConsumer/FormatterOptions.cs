using System.CommandLine;

namespace Barnabas.Cli;

/// <summary>The options of the console consumers that say how records are printed.</summary>
internal sealed class FormatterOptions
{
    private readonly Option<string[]> _formatterProperties = SharedOptions.Properties(
        "--formatter-property",
        "What is printed: print.timestamp, print.key, print.offset, print.epoch, print.partition, print.delivery, "
        + "print.headers (false), print.value (true), key.separator (tab), line.separator (newline), "
        + "headers.separator (,), null.literal (null), headers.deserializer; with --decode also "
        + "schema.registry.url (http://localhost:8081), print.schema.ids (false), schema.id.separator (tab)",
        "--property");
    private readonly Option<FileInfo?> _formatterConfig =
        SharedOptions.File("--formatter-config", "A file with properties of the formatter");
    private readonly Option<string?> _formatter =
        SharedOptions.Value<string?>("--formatter", "class", "One of Kafka's own, such as OffsetsMessageFormatter");
    private readonly Option<string?> _keyDeserializer =
        SharedOptions.Value<string?>("--key-deserializer", "class", "One of Kafka's own for simple types");
    private readonly Option<string?> _valueDeserializer =
        SharedOptions.Value<string?>("--value-deserializer", "class", "One of Kafka's own for simple types");
    private readonly Option<bool> _decode = SharedOptions.Flag(
        "--decode", "Print keys and values that have an Avro, Protobuf or JSON schema of a registry as JSON");

    public void AddTo(Command command)
    {
        Option[] all =
            [_formatterProperties, _formatterConfig, _formatter, _keyDeserializer, _valueDeserializer, _decode];
        Array.ForEach(all, command.Options.Add);
    }

    /// <param name="skipped">See <see cref="RecordPrinter"/>.</param>
    public RecordPrinter NewPrinter(
        ParseResult parsed,
        Messages messages,
        Stream output,
        OutputFormat format,
        Action<string>? skipped,
        CancellationToken cancellation)
    {
        ClientProperties formatting = new(messages);
        formatting.AddFile(parsed.GetValue(_formatterConfig));
        if (parsed.GetValue(_keyDeserializer) is { } key)
        {
            formatting.Set("key.deserializer", key);
        }

        if (parsed.GetValue(_valueDeserializer) is { } value)
        {
            formatting.Set("value.deserializer", value);
        }

        formatting.AddPairs(parsed.GetValue(_formatterProperties));
        Dictionary<string, string> properties = new(formatting.Values);
        string? formatter = parsed.GetValue(_formatter);
        bool decodes = parsed.GetValue(_decode) || SchemaDeserializer.IsNamedBy(formatter)
            || SchemaDeserializer.IsNamedBy(properties.GetValueOrDefault("key.deserializer"))
            || SchemaDeserializer.IsNamedBy(properties.GetValueOrDefault("value.deserializer"));
        if (!decodes && properties.ContainsKey("schema.registry.url"))
        {
            messages.Warning("schema.registry.url has no effect without --decode.");
        }

        return new RecordPrinter(
            output,
            format,
            properties,
            skipped,
            SchemaDeserializer.IsNamedBy(formatter) ? null : RecordFormatters.Find(formatter),
            decodes ? new(new RegistryConnection(null, properties, cancellation), properties, messages) : null);
    }
}
