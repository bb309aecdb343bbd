using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>Dynamic values that look as if they changed who can log in to a listener, but have no effect.</summary>
internal static class IneffectiveValues
{
    /// <summary>A sentence for each that differs from the configuration file.</summary>
    public static IEnumerable<string> Of(IEnumerable<KeyValuePair<string, string>> values, NodeConfiguration node) =>
        values.Where(value => value.Value != node.Written.GetValueOrDefault(value.Key))
            .Select(value => ProblemOf(value.Key, node))
            .OfType<string>();

    /// <summary>True if the name is a SASL key for one or all of the node's listeners that use SASL.</summary>
    public static bool IsOfSaslListener(string name, NodeConfiguration node)
    {
        string? prefixed = ListenerIn(name, node);
        return ListenerKeys.IsOfSasl(name) && node.Listeners.Any(listener =>
            listener.Protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl
            && (prefixed is null || listener.Name.Equals(prefixed, StringComparison.OrdinalIgnoreCase)));
    }

    /// <summary>What is in force of a dynamic layer. A value that equals the file's counts as in force.</summary>
    public static Dictionary<string, string> Remove(
        IReadOnlyDictionary<string, string> layer, NodeConfiguration node, IConfigFollower? tls, bool forOneBroker)
    {
        Dictionary<string, string> inForce = new(StringComparer.Ordinal);
        foreach ((string name, string text) in layer)
        {
            if (ValueInForce(name, text) is { } used)
            {
                inForce[name] = used;
            }
        }

        return inForce;

        string? ValueInForce(string name, string text)
        {
            if (tls?.Decides(name) == true)
            {
                return forOneBroker ? tls.DynamicValueOf(name) : null;
            }

            return ComesFromFile(name, node) && !ListenerKeys.EqualsFile(name, text, node) ? null : text;
        }
    }

    private static bool ComesFromFile(string name, NodeConfiguration node) =>
        name == NodeKeys.Listeners.Name
        || name == NodeKeys.ListenerSecurityProtocolMap.Name
        || IsOfSaslListener(name, node)
        || ListenerConflicts.IsPrincipalBuilder(name)
        || ConfigTables.Broker.Find(name) is { Mode: DynamicMode.ReadOnly }
        || ListenerKeys.IsIgnoredLimit(name, SecurityKeys.IgnoredDynamicKeys.In(node.Values));

    private static string? ProblemOf(string name, NodeConfiguration node)
    {
        if (ListenerIn(name, node) is { } written && written.Any(char.IsUpper)
            && node.Listeners.Any(listener => listener.Name.Equals(written, StringComparison.OrdinalIgnoreCase)))
        {
            return $"{name} has no effect: write the name of the listener in lower case";
        }

        return IsOfSaslListener(name, node)
            ? $"{name} has no effect as a dynamic value: set it in the configuration file and restart the node"
            : null;
    }

    private static string? ListenerIn(string name, NodeConfiguration node) =>
        ListenerKeys.ListenerIn(name, node.Listeners.Select(static listener => listener.Name));
}
