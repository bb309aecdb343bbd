using System.Buffers;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>JSON with a schema derived from the type.</summary>
internal sealed class JsonSchemaSerde<T>(
    SchemaRegistryClient registry, JsonTypeInfo<T> type, SchemaSerdeOptions? options)
    : SchemaSerde<T>(registry, options)
{
    private readonly TypeSchema _schema = new(typeof(T).Name, JsonSchemas.Closed(type));
    private readonly Schema _open = JsonSchemas.Open(type);

    public override T Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
        JsonSerializer.Deserialize(WireFormat.Body(data, out _), type)
        ?? throw new JsonException($"The JSON text is null, which is not a valid {typeof(T).Name}.");

    protected override TypeSchema SchemaOf(T value) => _schema;

    protected override void WriteBody(T value, IBufferWriter<byte> destination)
    {
        using Utf8JsonWriter writer = new(destination, new JsonWriterOptions { SkipValidation = true });
        JsonSerializer.Serialize(writer, value, type);
    }

    // A subject keeps its form, because a registry refuses the change from open to closed.
    protected override async ValueTask<Schema> ResolveAsync(
        TypeSchema type, string subject, CancellationToken cancellation) =>
        Options.OpenJsonSchemas ?? await IsOpenAsync(subject, cancellation).ConfigureAwait(false)
            ? _open
            : type.Schema;

    protected override IEnumerable<Func<Task<Schema>>> OtherForms(CancellationToken cancellation) =>
        Options.OpenJsonSchemas is null ? [() => Task.FromResult(_open)] : [];

    private async Task<bool> IsOpenAsync(string subject, CancellationToken cancellation)
    {
        try
        {
            Schema latest =
                (await Registry.GetVersionAsync(subject, cancellation: cancellation).ConfigureAwait(false)).Schema;
            return latest.Type == SchemaType.Json && JsonNode.Parse(latest.Text) is var registered
                && (!JsonSchemas.IsClosed(registered) || JsonNode.DeepEquals(registered, JsonNode.Parse(_open.Text)));
        }
        catch (SchemaRegistryException error) when (error.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            // A client that may only write cannot tell; under BACKWARD the open form may follow either.
            return error.Status == HttpStatusCode.Forbidden;
        }
    }
}
