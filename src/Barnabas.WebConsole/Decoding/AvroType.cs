using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>A type of an Avro schema, with what is needed to read its values.</summary>
/// <param name="kind">The name of a primitive type, or record, enum, fixed, array, map or union.</param>
internal sealed class AvroType(string kind)
{
    public string Kind => kind;

    /// <summary>The names of a record's fields, or the symbols of an enum.</summary>
    public List<string> Names { get; } = [];

    /// <summary>The types of a record's fields, the branches of a union, or the one type of items or values.</summary>
    public List<AvroType> Children { get; } = [];

    public int FixedSize { get; private set; }

    /// <summary>The digits after the point, if the bytes are a decimal.</summary>
    public int? Scale { get; private set; }

    /// <param name="space">The enclosing namespace.</param>
    /// <param name="named">The types by full name; those that the schema defines are added.</param>
    public static AvroType Parse(JsonElement schema, string space, Dictionary<string, AvroType> named)
    {
        if (schema.ValueKind == JsonValueKind.String)
        {
            string name = schema.GetString()!;
            return name is "null" or "boolean" or "int" or "long" or "float" or "double" or "bytes" or "string"
                ? new AvroType(name)
                : named.GetValueOrDefault($"{space}.{name}") ?? named.GetValueOrDefault(name)
                    ?? throw new FormatException($"the type {name} is not defined");
        }

        if (schema.ValueKind == JsonValueKind.Array)
        {
            AvroType union = new("union");
            union.Children.AddRange(schema.EnumerateArray().Select(branch => Parse(branch, space, named)));
            return union.Children.Exists(static branch => branch.Kind == "union")
                ? throw new FormatException("a union contains a union")
                : union;
        }

        JsonElement kind = schema.GetProperty("type");
        return (kind.ValueKind == JsonValueKind.String ? kind.GetString() : null) switch
        {
            "record" or "error" => new AvroType("record").Define(schema, space, named),
            "enum" or "fixed" => new AvroType(kind.GetString()!).Define(schema, space, named),
            "array" => new AvroType("array") { Children = { Parse(schema.GetProperty("items"), space, named) } },
            "map" => new AvroType("map") { Children = { Parse(schema.GetProperty("values"), space, named) } },
            "bytes" => new AvroType("bytes") { Scale = ScaleOf(schema) },
            _ => Parse(kind, space, named),
        };
    }

    private AvroType Define(JsonElement schema, string space, Dictionary<string, AvroType> named)
    {
        string name = schema.GetProperty("name").ToString();
        space = schema.TryGetProperty("namespace", out JsonElement own) ? own.ToString() : space;
        string fullName = name.Contains('.', StringComparison.Ordinal) || space == "" ? name : $"{space}.{name}";
        named[fullName] = this;
        switch (kind)
        {
            case "enum":
                Names.AddRange(schema.GetProperty("symbols").EnumerateArray().Select(static one => one.ToString()));
                break;
            case "fixed":
                (FixedSize, Scale) = (schema.GetProperty("size").GetInt32(), ScaleOf(schema));
                break;
            default:
                foreach (JsonElement field in schema.GetProperty("fields").EnumerateArray())
                {
                    Names.Add(field.GetProperty("name").ToString());
                    Children.Add(
                        Parse(field.GetProperty("type"), fullName[..Math.Max(0, fullName.LastIndexOf('.'))], named));
                }

                break;
        }

        return this;
    }

    private static int? ScaleOf(JsonElement schema) =>
        !schema.TryGetProperty("logicalType", out JsonElement logical) || logical.ToString() != "decimal" ? null
        : schema.TryGetProperty("scale", out JsonElement scale) ? scale.GetByte()
        : 0;
}
