using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// Derives the JSON schema of a type, in two forms. Under BACKWARD, the default of registries, only a closed schema can
/// gain a property, and only an optional one. An open schema can gain one under FORWARD.
/// </summary>
internal static class JsonSchemas
{
    private const string Additional = "additionalProperties";

    /// <summary>Objects allow no other properties, and require only those that deserializing requires.</summary>
    public static Schema Closed(JsonTypeInfo type) => Describe(type, Close);

    /// <summary>Objects allow other properties, and require the parameters of their constructors.</summary>
    public static Schema Open(JsonTypeInfo type) => Describe(type, transform: null);

    /// <summary>True if an object of the schema allows no other properties.</summary>
    public static bool IsClosed(JsonNode? schema) => schema switch
    {
        JsonObject members => members.Any(static member =>
            (member.Key == Additional && member.Value?.ToJsonString() == "false") || IsClosed(member.Value)),
        JsonArray items => items.Any(IsClosed),
        _ => false,
    };

    private static Schema Describe(JsonTypeInfo type, Func<JsonSchemaExporterContext, JsonNode, JsonNode>? transform)
    {
        // Values are never null: a record with a null value is a tombstone.
        JsonNode schema = type.GetJsonSchemaAsNode(
            new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = transform });
        if (schema is JsonObject members)
        {
            members.Insert(0, "$schema", "https://json-schema.org/draft/2020-12/schema");
            members.Insert(1, "title", type.Type.Name);
        }

        return new Schema(SchemaType.Json, schema.ToJsonString());
    }

    private static JsonNode Close(JsonSchemaExporterContext context, JsonNode schema)
    {
        // The base of derived types has alternatives, which are closed one by one.
        if (context.TypeInfo.Kind != JsonTypeInfoKind.Object || schema is not JsonObject members
            || members.ContainsKey("$ref") || members.ContainsKey("anyOf"))
        {
            return schema;
        }

        if (!context.TypeInfo.Properties.Any(static property => property.IsExtensionData))
        {
            members[Additional] = false;
        }

        if (members["required"] is JsonArray required && !context.TypeInfo.Options.RespectRequiredConstructorParameters)
        {
            required.RemoveAll(name => context.TypeInfo.Properties.Any(
                property => property.Name == (string?)name && !property.IsRequired));
            _ = required.Count == 0 && members.Remove("required");
        }

        return schema;
    }
}
