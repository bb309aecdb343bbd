using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>
/// Dynamic values that disagree with the configuration file about who gets in, or as whom. Whether such a value was in
/// force depends on who ran the node before: Apache Kafka with ZooKeeper applies all of them at a start, Kafka 4 those
/// without a listener's prefix, and release 0.3.0 those of TLS. Neither side is safe to assume, so the node does not
/// start until the file agrees or lists the key in <see cref="SecurityKeys.IgnoredDynamicKeys"/>.
/// </summary>
internal static class ListenerConflicts
{
    private const string PrincipalBuilder = "principal.builder.class";

    /// <summary>The SASL keys that decide about logins and that Kafka applies in KRaft mode too.</summary>
    private static readonly ConfigKey[] LoginKeys =
        [SaslKeys.EnabledMechanisms, SaslKeys.PrincipalToLocalRules, SaslKeys.KerberosServiceName];

    /// <summary>Describes all conflicts and their remedy, without secrets; null if there is none.</summary>
    /// <param name="stored">The dynamic values of this node.</param>
    public static string? Find(NodeConfiguration node, IReadOnlyDictionary<string, string> stored)
    {
        if (All(node, stored) is not [_, ..] conflicts)
        {
            return null;
        }

        string[] keys = [.. conflicts.Select(static conflict => conflict.Key)];
        string ignored = string.Join(',', SecurityKeys.IgnoredDynamicKeys.In(node.Values).Concat(keys));
        return string.Concat(conflicts.Select(static conflict => $"{conflict.Description}. "))
            + "The node cannot start like this, because clients could get in who were shut out, or become other users. "
            + "To use a dynamic value, copy it to the file. To use the file as it is, add "
            + $"{SecurityKeys.IgnoredDynamicKeys.Name}={ignored} to it. When the node runs, clean up with "
            + $"'barnabas configs --alter --broker {node.NodeId} --delete-config {string.Join(',', keys)}'";
    }

    /// <summary>A conflict, or else a difference in the listeners that does not prevent a start.</summary>
    public static string? WarningOf(NodeConfiguration node, IReadOnlyDictionary<string, string> stored) =>
        Find(node, stored)
        ?? UnopenedListeners(node, stored)
        ?? (stored.TryGetValue(NodeKeys.Listeners.Name, out string? list)
            && !Normalize(list).Equals(Normalize(string.Join(',', node.Listeners)), StringComparison.OrdinalIgnoreCase)
                ? "The dynamic value of listeners has no effect: those of the configuration file are open"
                : null);

    /// <summary>Names the listeners that were added dynamically; null if there are none.</summary>
    public static string? UnopenedListeners(NodeConfiguration node, IReadOnlyDictionary<string, string> stored)
    {
        string[] added =
        [
            .. stored.GetValueOrDefault(NodeKeys.Listeners.Name, "")
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Where(entry => !node.Listeners.Any(listener =>
                    entry.StartsWith($"{listener.Name}://", StringComparison.OrdinalIgnoreCase))),
        ];
        return added.Length == 0 || SecurityKeys.IgnoredDynamicKeys.In(node.Values).Contains(NodeKeys.Listeners.Name)
            ? null
            : $"The dynamic value of listeners adds {string.Join(',', added)}, but only the listeners of the "
                + "configuration file are opened. Copy it to the file, together with all dynamic values that have the "
                + "prefix of an added listener, or delete it";
    }

    /// <summary>Null unless the stored advertised listeners differ from those in use.</summary>
    public static string? IgnoredAddresses(NodeConfiguration node, IReadOnlyDictionary<string, string> stored) =>
        stored.TryGetValue(NodeKeys.AdvertisedListeners.Name, out string? list)
        && string.Join(',', node.AdvertisedListeners) is var used
        && !Normalize(list).Equals(Normalize(used), StringComparison.OrdinalIgnoreCase)
            ? $"The dynamic value of advertised.listeners, {list}, has no effect: this broker advertises {used}. "
                + "Copy it to the configuration file and restart, or delete it"
            : null;

    public static bool IsPrincipalBuilder(string name) => name.EndsWith(PrincipalBuilder, StringComparison.Ordinal);

    /// <summary>Why a change of the dynamic values would prevent the next start; null if it would not.</summary>
    public static string? ProblemOfChange(
        NodeConfiguration node, IReadOnlyDictionary<string, string> now, IReadOnlyDictionary<string, string> next) =>
        All(node, next).Except(All(node, now))
            .Select(static conflict => $"The node would not start again after this change. {conflict.Description}")
            .FirstOrDefault();

    private static List<Conflict> All(NodeConfiguration node, IReadOnlyDictionary<string, string> stored) =>
    [
        .. OfListeners(node, stored).Concat(OfCertificates(node, stored)).Concat(OfLogins(node, stored))
            .ExceptBy(SecurityKeys.IgnoredDynamicKeys.In(node.Values), static conflict => conflict.Key),
    ];

    /// <summary>Kafka opens the listeners of controllers as the file says.</summary>
    private static IEnumerable<Conflict> OfListeners(NodeConfiguration node, IReadOnlyDictionary<string, string> stored)
    {
        return node.Listeners.Where(listener => !node.ControllerListenerNames.Contains(listener.Name))
            .SelectMany(listener => new[]
            {
                Lacks(NodeKeys.Listeners, [listener.ToString(), .. OnAllAddresses(listener)]),
                Lacks(NodeKeys.ListenerSecurityProtocolMap, [$"{listener.Name}:{listener.Protocol.KafkaName()}"]),
            })
            .OfType<Conflict>();

        Conflict? Lacks(ConfigKey key, string[] anyOf) =>
            stored.TryGetValue(key.Name, out string? list)
            && !Normalize(list).Split(',').Intersect(anyOf.Select(Normalize), StringComparer.OrdinalIgnoreCase).Any()
                ? new(key.Name, $"The configuration file has {anyOf[0]}, but the dynamic value of {key.Name} is {list}")
                : null;

        static IEnumerable<string> OnAllAddresses(ListenerEndpoint listener) =>
            ((string[])["", "0.0.0.0", "::"]).Select(host => $"{listener.Name}://{host}:{listener.Port}");
    }

    private static IEnumerable<Conflict> OfCertificates(
        NodeConfiguration node, IReadOnlyDictionary<string, string> stored)
    {
        BrokerConfigs configs = BrokerConfigs.Of(node).With(new Dictionary<string, string>(), stored);
        return node.TlsLinks.SelectMany(link => TlsValues.Of(link, configs).IdentityConflicts())
            .Select(item => Differs(item.Name, stored[item.Name], item.InForce));
    }

    private static IEnumerable<Conflict> OfLogins(NodeConfiguration node, IReadOnlyDictionary<string, string> stored)
    {
        foreach ((string name, string text) in stored)
        {
            bool isOfSasl = IneffectiveValues.IsOfSaslListener(name, node);
            if (isOfSasl && Array.Find(LoginKeys, key => key.Name == name) is { } key)
            {
                string? written = key.Print(node.Values[key]);
                if (key.TryParse(text, out object? value, out _) && key.Print(value) != written)
                {
                    yield return Differs(name, text, written);
                }
            }
            else if ((node.IsZooKeeperMode || name == PrincipalBuilder)
                && (isOfSasl || IsPrincipalPlugIn(name, text))
                && !ListenerKeys.EqualsFile(name, text, node))
            {
                yield return ListenerKeys.CanShow(name)
                    ? Differs(name, text, ListenerKeys.ValueInFile(name, node))
                    : new(name, $"The dynamic value of {name} differs from the configuration file");
            }
        }
    }

    /// <summary>Shows the values as they are written in a properties file, so that they can be copied.</summary>
    private static Conflict Differs(string name, string stored, string? written) => new(
        name,
        $"The dynamic value of {name} is '{stored}', but by the configuration file it is '{written}'"
            .Replace(@"\", @"\\", StringComparison.Ordinal));

    /// <summary>Removes spaces, and the optional brackets of IPv6 addresses.</summary>
    private static string Normalize(string text) =>
        string.Concat(text.Where(static character => character is > ' ' and not ('[' or ']')));

    private static bool IsPrincipalPlugIn(string name, string text) =>
        IsPrincipalBuilder(name)
        && BrokerConfigs.CheckLayer(new Dictionary<string, string> { [PrincipalBuilder] = text }, forOneBroker: true)
            .Count > 0;

    private sealed record Conflict(string Key, string Description);
}
