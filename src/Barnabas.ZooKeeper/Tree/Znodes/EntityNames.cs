namespace Barnabas.ZooKeeper;

/// <summary>The percent-encoding of users, client ids, addresses and principals in znodes.</summary>
public static class EntityNames
{
    /// <summary>The name of the default entity. A user of that name is encoded, so the two differ.</summary>
    public const string Default = "<default>";

    /// <summary>Null is the default entity. Only letters, digits, '.', '-' and '_' stay as they are.</summary>
    public static string Encode(string? name) => name switch
    {
        null => Default,
        "." => "%2E",
        ".." => "%2E%2E",
        _ => Uri.EscapeDataString(name).Replace("~", "%7E", StringComparison.Ordinal),
    };

    /// <summary>Null for the default entity. '+' is a space, as for Java's <c>URLDecoder</c>.</summary>
    public static string? Decode(string name) =>
        name == Default ? null : Uri.UnescapeDataString(name.Replace('+', ' '));
}
