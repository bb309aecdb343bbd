using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>A type of an Avro schema.</summary>
/// <param name="kind">The name of a primitive type, or record, enum, fixed, array, map or union.</param>
/// <param name="source">Its declaration, with the attributes that are only printed.</param>
internal sealed class AvroType(string kind, JsonElement source)
{
    public string Kind { get; } = kind;

    public JsonElement Source { get; } = source;

    /// <summary>Null unless it is a record, an enum or a fixed.</summary>
    public string? FullName { get; init; }

    public string Name { get; init; } = kind;

    public string Namespace { get; init; } = "";

    /// <summary>Full names.</summary>
    public List<string> Aliases { get; init; } = [];

    public Dictionary<string, Field> Fields => field ??= [];

    /// <summary>In the order of declaration.</summary>
    public List<Field> FieldList => field ??= [];

    public HashSet<string> Symbols => field ??= [];

    /// <summary>In the order of declaration.</summary>
    public List<string> SymbolList => field ??= [];

    /// <summary>The branches of a union, or the one type of items or values.</summary>
    public List<AvroType> Children => field ??= [];

    public int Size { get; set; }

    /// <summary>What an enum reads in place of an unknown symbol.</summary>
    public string? DefaultSymbol { get; set; }

    /// <summary>The digits after the point, if the bytes are a decimal.</summary>
    public int? Scale { get; } = kind is "bytes" or "fixed" && Attribute(source, "logicalType") == "decimal"
        && byte.TryParse(Attribute(source, "scale") ?? "0", out byte scale)
            ? scale
            : null;

    /// <summary>The most digits of a decimal.</summary>
    public int? Precision { get; } =
        kind is "bytes" or "fixed" && int.TryParse(Attribute(source, "precision"), out int digits) ? digits : null;

    /// <summary>Each value has its own scale, so the bytes differ from those of a decimal.</summary>
    public bool IsBigDecimal { get; } = kind == "bytes" && Attribute(source, "logicalType") == "big-decimal";

    /// <summary>What the number counts, if it is a date or a time.</summary>
    public string? TimeUnit { get; } = (kind, Attribute(source, "logicalType")) switch
    {
        ("int", "date") => "days",
        ("int", "time-millis") => "milliseconds since midnight",
        ("long", "time-micros") => "microseconds since midnight",
        ("long", "timestamp-millis" or "local-timestamp-millis") => "milliseconds",
        ("long", "timestamp-micros" or "local-timestamp-micros") => "microseconds",
        ("long", "timestamp-nanos" or "local-timestamp-nanos") => "nanoseconds",
        _ => null,
    };

    public override string ToString() => FullName ?? Kind;

    private static string? Attribute(JsonElement source, string name) =>
        source.ValueKind == JsonValueKind.Object && source.TryGetProperty(name, out JsonElement value)
            ? value.ToString()
            : null;

    internal sealed record Field(string Name, AvroType Type, List<string> Aliases, JsonElement Source);
}
