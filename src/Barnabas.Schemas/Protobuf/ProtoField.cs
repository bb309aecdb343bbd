namespace Barnabas.Schemas;

/// <summary>A field of a message, or a value of an enum.</summary>
/// <param name="Label">Empty, optional, required or repeated.</param>
/// <param name="Type">As written; of the values, for a map. Empty in an enum.</param>
/// <param name="KeyType">Null unless the field is a map.</param>
public sealed record ProtoField(
    string Label, string Type, string? KeyType, string Name, int Number, List<string> Options, string? Oneof)
{
    /// <summary>The message or enum that <see cref="Type"/> names; null for a scalar.</summary>
    public ProtoType? Target { get; set; }

    /// <summary>The message that an extension belongs to, as written.</summary>
    public string? Extendee { get; init; }

    public bool IsGroup { get; init; }

    public string DefaultJsonName => string.Concat(Name.Split('_').Select(static (word, index) =>
        index == 0 ? word : Capitalize(word)));

    /// <summary>The name that a descriptor has for the entry of this map.</summary>
    public string EntryName => Capitalize(DefaultJsonName) + "Entry";

    public bool IsRepeated => Label == "repeated" || KeyType is not null;

    public string FullType => Target?.FullName ?? Type;

    internal ProtoFeatures Features { get; set; } = ProtoFeatures.None;

    internal bool IsRequired => Label == "required" || Features.FieldPresence == "LEGACY_REQUIRED";

    /// <summary>If its type is a message, that lies between two tags instead of having a length.</summary>
    internal bool IsDelimited => KeyType is null && Features.MessageEncoding == "DELIMITED";

    /// <summary>Equal for scalars that read each other's data; null if the type is no scalar.</summary>
    public static string? EncodingOf(string type) => type switch
    {
        "int32" or "int64" or "uint32" or "uint64" or "bool" => "varint",
        "sint32" or "sint64" => "zigzag",
        "string" or "bytes" => "bytes",
        "fixed32" or "sfixed32" => "fixed32",
        "fixed64" or "sfixed64" => "fixed64",
        "float" or "double" => type,
        _ => null,
    };

    private static string Capitalize(string word) => word == "" ? "" : char.ToUpperInvariant(word[0]) + word[1..];
}
