using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Barnabas.Client;

/// <summary>JSON according to type information; uses no reflection itself.</summary>
internal sealed class JsonSerde<T>(JsonTypeInfo<T> type, JavaScriptEncoder? encoder = null) : ISerde<T>
{
    public void Serialize(T value, IBufferWriter<byte> destination, in SerializationContext context)
    {
        using Utf8JsonWriter writer =
            new(destination, new JsonWriterOptions { SkipValidation = true, Encoder = encoder });
        JsonSerializer.Serialize(writer, value, type);
    }

    public T Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
        JsonSerializer.Deserialize(data, type)
        ?? throw new JsonException($"The JSON text is null, which is not a valid {typeof(T).Name}.");
}
