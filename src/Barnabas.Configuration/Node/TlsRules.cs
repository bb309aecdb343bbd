namespace Barnabas.Configuration;

/// <summary>Checks the keys of TLS for each listener that uses them. The files are read when the node opens.</summary>
internal static class TlsRules
{
    private const string ListenerPrefix = "listener.name.";

    public static void Check(NodeSource source, ConfigValues values, NodeListeners listeners)
    {
        Dictionary<string, string> written =
            source.Entries.ToDictionary(entry => entry.Key, entry => entry.Value.Value, StringComparer.Ordinal);
        List<TlsLink> links = TlsLink.AllOf(values, listeners, written);
        if (links.Count == 0)
        {
            return;
        }

        foreach (TlsLink link in links)
        {
            TlsValues tls = new(link, written);
            foreach ((string key, string message) in tls.Problems())
            {
                source.Refuse(key, message);
            }

            if (link is { Serves: true, NamesUsers: false, Name: not TlsLink.Metrics }
                && tls.NameOf(TlsKeys.ClientAuth) == TlsKeys.ClientAuth.Name
                && TlsKeys.ClientAuth.In(values) != "none")
            {
                source.Note(
                    TlsKeys.ClientAuth.Name,
                    $"{TlsKeys.ClientAuth.Name} does not apply to the SASL_SSL {link}; for that, set "
                    + $"{ListenerPrefix}{link.Name.ToLowerInvariant()}.{TlsKeys.ClientAuth.Name}");
            }
        }

        if (written.GetValueOrDefault("security.providers") is { Length: > 0 } providers)
        {
            source.Refuse("security.providers", $"security.providers={providers}: Java plug-ins are not loaded");
        }

        foreach (string name in written.Keys)
        {
            if (name.StartsWith(ListenerPrefix, StringComparison.Ordinal) && WhyIgnored(name, listeners) is { } reason)
            {
                source.Note(name, $"'{name}' is ignored: {reason}");
            }
        }
    }

    /// <summary>A typing error here would silently leave a listener with the settings of the others.</summary>
    private static string? WhyIgnored(string name, NodeListeners listeners)
    {
        string[] parts = name[ListenerPrefix.Length..].Split('.', 2);
        return parts switch
        {
            [_] or [_, not ['s', 's', 'l', '.', ..]] => null,
            _ when ConfigTables.Broker.Find(parts[1]) is null => $"there is no key {parts[1]}",
            _ when parts[0].Any(char.IsUpper) => "its prefix must be in lower case",
            _ when parts[0] != TlsLink.Metrics && !listeners.Protocols.ContainsKey(parts[0].ToUpperInvariant()) =>
                $"there is no listener {parts[0].ToUpperInvariant()}",
            _ => null,
        };
    }
}
