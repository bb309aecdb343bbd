namespace Barnabas.Registry;

/// <summary>The metadata and the rules of a schema. The registry stores them; clients run the rules.</summary>
internal static class DataContract
{
    public static string? Property(SchemaContent content, string name) =>
        (content.Metadata?["properties"] as JsonObject)?[name]?.ToString();

    /// <summary>What a request omits comes from the previous version. The configuration adds to both.</summary>
    public static SchemaContent Complete(SchemaContent content, SchemaContent? previous, JsonObject config)
    {
        return content with
        {
            Metadata = Layers("Metadata", content.Metadata ?? previous?.Metadata),
            RuleSet = Layers("RuleSet", content.RuleSet ?? previous?.RuleSet),
        };

        JsonObject? Layers(string name, JsonObject? own) =>
            (JsonObject?)Merge(Merge(config.Child($"default{name}"), Trim(own)), config.Child($"override{name}"));
    }

    public static bool AreEqual(JsonObject? left, JsonObject? right) => JsonFields.AreEqual(Trim(left), Trim(right));

    public static bool AreEqual(SchemaContent left, SchemaContent right) =>
        AreEqual(left.Metadata, right.Metadata) && AreEqual(left.RuleSet, right.RuleSet);

    /// <summary>Also in their spelling. The GUID cannot tell: it lacks the format.</summary>
    public static bool AreIdentical(SchemaContent left, SchemaContent right) =>
        left.Type == right.Type && left.Text == right.Text && left.References.SequenceEqual(right.References)
        && AreEqual(left, right);

    /// <summary>A copy without null and empty members, which some clients send and others omit.</summary>
    private static JsonNode? Trim(JsonNode? node) => node switch
    {
        JsonObject members => new JsonObject(members
            .Select(static member => KeyValuePair.Create(member.Key, Trim(member.Value)))
            .Where(static member => member.Value is not null)) is { Count: > 0 } kept ? kept : null,
        JsonArray items => items.Count == 0 ? null : items.Select(Trim).ToJson(),
        _ => node?.DeepClone(),
    };

    /// <summary>Objects are merged by key, rules by name, and tags by value.</summary>
    private static JsonNode? Merge(JsonNode? under, JsonNode? over)
    {
        if (under is JsonObject lower && over is JsonObject upper)
        {
            return new JsonObject(lower.Concat(upper).Select(static member => member.Key).Distinct()
                .Select(key => KeyValuePair.Create(key, Merge(lower[key], upper[key]))));
        }

        return under is JsonArray first && over is JsonArray second
            ? first.ExceptBy(second.Select(NameOf), NameOf).Concat(second).Select(static item => item?.DeepClone())
                .ToJson()
            : (over ?? under)?.DeepClone();

        static string? NameOf(JsonNode? item) => ((item as JsonObject)?["name"] ?? item)?.ToJsonString();
    }
}
