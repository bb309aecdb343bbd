using System.Text.Json;

namespace Barnabas.Registry;

/// <summary>Reads untrusted JSON. A missing field is null; one of another type is refused.</summary>
internal static class JsonFields
{
    /// <summary>A value takes hundreds of bytes as a node, and metadata are copied several times.</summary>
    private const int BodyTokensMax = 50_000;

    /// <summary>Parses the body of a request, in which the schema itself is one string.</summary>
    public static JsonObject ParseBody(byte[] utf8)
    {
        JsonObject body = Parse(utf8);
        Utf8JsonReader reader = new(
            utf8, new JsonReaderOptions { MaxDepth = JsonText.DepthMax, CommentHandling = JsonCommentHandling.Skip });
        for (int tokens = 1; reader.Read(); tokens++)
        {
            if (tokens > BodyTokensMax)
            {
                throw new RegistryException(
                    RegistryError.TooLarge, $"A request has at most {BodyTokensMax} JSON tokens besides its schema.");
            }
        }

        return body;
    }

    public static JsonObject Parse(byte[] utf8)
    {
        try
        {
            return JsonText.Parse(utf8) is { ValueKind: JsonValueKind.Object } root
                ? JsonObject.Create(root)!
                : throw new RegistryException(RegistryError.BadRequest, "Expected a JSON object.");
        }
        catch (InvalidSchemaException failure)
        {
            throw new RegistryException(RegistryError.BadRequest, failure.Message);
        }
    }

    public static byte[] ToBytes(this JsonNode node) => JsonText.ToBytes(writer => node.WriteTo(writer));

    /// <summary>Ignores the order of members. Unlike <c>DeepEquals</c>, it accepts numbers of any size.</summary>
    public static bool AreEqual(JsonNode? left, JsonNode? right)
    {
        return Sorted(left) == Sorted(right);

        static string? Sorted(JsonNode? node) =>
            node is null ? null : JsonText.Print(JsonText.Parse(node.ToBytes()), sorted: true);
    }

    public static JsonArray ToJson(this IEnumerable<JsonNode?> items) => new([.. items]);

    public static JsonArray ToJson(this IEnumerable<string> items) =>
        items.Select(static item => (JsonNode)item).ToJson();

    public static JsonArray ToJson(this IEnumerable<int> items) => items.Select(static item => (JsonNode)item).ToJson();

    public static string? Text(this JsonObject owner, string name) => owner[name] switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out string? text) => text,
        _ => throw Wrong(name, "a string"),
    };

    public static int? Integer(this JsonObject owner, string name) => owner[name] switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out int number) => number,
        JsonValue value when value.TryGetValue(out string? text) && int.TryParse(text, out int number) => number,
        _ => throw Wrong(name, "an integer of 32 bits"),
    };

    public static bool? Flag(this JsonObject owner, string name) => owner[name] switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out bool flag) => flag,
        JsonValue value when value.TryGetValue(out string? text) && bool.TryParse(text, out bool flag) => flag,
        _ => throw Wrong(name, "true or false"),
    };

    public static JsonObject? Child(this JsonObject owner, string name) =>
        owner[name] is { } value ? value as JsonObject ?? throw Wrong(name, "an object") : null;

    public static IEnumerable<JsonObject> Children(this JsonObject owner, string name) => owner[name] switch
    {
        null => [],
        JsonArray items when items.All(static item => item is JsonObject) => items.Cast<JsonObject>(),
        _ => throw Wrong(name, "an array of objects"),
    };

    private static RegistryException Wrong(string name, string expected) =>
        new(RegistryError.BadRequest, $"\"{name}\" must be {expected}.");
}
