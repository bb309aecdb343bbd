namespace Barnabas.WebConsole;

/// <summary>A message or an enum of a .proto file, or the file itself as the scope of its messages.</summary>
/// <param name="fullName">With the package and the enclosing messages, each after a dot.</param>
internal sealed class ProtoType(string fullName)
{
    public string FullName { get; set; } = fullName;

    public Dictionary<int, Field> Fields { get; } = [];

    /// <summary>The messages that are declared inside, in their order.</summary>
    public List<ProtoType> Messages { get; } = [];

    /// <summary>The names of an enum's values; null for a message.</summary>
    public Dictionary<int, string>? Symbols { get; init; }

    /// <param name="Type">As written: a scalar, or a name relative to the message. Of the values, for a map.</param>
    /// <param name="KeyType">Null unless the field is a map.</param>
    internal sealed record Field(string Name, string Type, bool IsRepeated, string? KeyType = null);
}
