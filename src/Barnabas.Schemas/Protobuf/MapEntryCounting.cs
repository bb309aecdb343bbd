namespace Barnabas.Schemas;

/// <summary>
/// A record names a nested Protobuf message by its index. Each map has an entry type among the nested messages, and
/// Confluent's deserializers disagree on which of these count.
/// </summary>
public enum MapEntryCounting
{
    /// <summary>Those that the registered schema declares with the option <c>map_entry</c>: Java and Python.</summary>
    Declared,

    /// <summary>None of them: JavaScript.</summary>
    None,

    /// <summary>Also one for each <c>map</c> field, before the messages, as registries print them: Go.</summary>
    All,
}
