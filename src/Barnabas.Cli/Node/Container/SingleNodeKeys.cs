using Barnabas.Configuration;

namespace Barnabas.Cli;

/// <summary>Completes a configuration that names no quorum to that of a single node.</summary>
internal static class SingleNodeKeys
{
    /// <summary>Each of these says where the rest of a cluster is.</summary>
    public static readonly string[] QuorumKeyNames =
    [
        QuorumKeys.ControllerQuorumVoters.Name, QuorumKeys.ControllerQuorumBootstrapServers.Name, "zookeeper.connect",
    ];

    private static readonly string[] ReplicaCounts =
    [
        "offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
    ];

    /// <summary>False if anything suggests other nodes: a quorum, a single role, or a node id above 1.</summary>
    public static bool AppliesTo(IReadOnlyDictionary<string, string> keys) =>
        !QuorumKeyNames.Any(keys.ContainsKey)
        && (!keys.TryGetValue(NodeKeys.ProcessRoles.Name, out string? roles) || Items(roles).Length > 1)
        && IdOf(keys) is "0" or "1";

    /// <summary>Adds the keys that are missing, and returns their names.</summary>
    public static IReadOnlyList<string> AddTo(SortedDictionary<string, string> keys)
    {
        Dictionary<string, string> before = new(keys);
        keys.TryAdd(NodeKeys.ProcessRoles.Name, "broker,controller");
        keys.TryAdd(NodeKeys.NodeId.Name, IdOf(keys));
        keys.TryAdd(NodeKeys.ControllerListenerNames.Name, "CONTROLLER");
        if (keys.TryAdd(NodeKeys.Listeners.Name, "PLAINTEXT://:9092"))
        {
            keys.TryAdd(NodeKeys.AdvertisedListeners.Name, "PLAINTEXT://localhost:9092");
        }

        AddController(keys, keys[NodeKeys.ControllerListenerNames.Name].Split(',')[0].Trim());
        if (!keys.ContainsKey(NodeKeys.LogDir.Name))
        {
            // Where apache/kafka has them when nothing is configured.
            keys.TryAdd(NodeKeys.LogDirs.Name, "/tmp/kraft-combined-logs");
        }

        foreach (string key in ReplicaCounts)
        {
            keys.TryAdd(key, "1");
        }

        return [.. keys.Where(entry => before.GetValueOrDefault(entry.Key) != entry.Value).Select(static e => e.Key)];
    }

    private static void AddController(SortedDictionary<string, string> keys, string name)
    {
        string[] listeners = Items(keys[NodeKeys.Listeners.Name]);
        string? own = Array.Find(listeners, listener => HasName(listener, name));
        if (own is null)
        {
            bool isTaken = listeners.Any(static listener => listener.EndsWith(":9093", StringComparison.Ordinal));
            own = $"{name}://localhost:{(isTaken ? 29093 : 9093)}";
            keys[NodeKeys.Listeners.Name] += $",{own}";
        }

        string address = own[(name.Length + 1)..].TrimStart('/');
        int colon = Math.Max(0, address.LastIndexOf(':'));
        string host = address[..colon] is "" or "0.0.0.0" or "[::]" ? "localhost" : address[..colon];
        keys[QuorumKeys.ControllerQuorumVoters.Name] = $"{IdOf(keys)}@{host}{address[colon..]}";

        string map = NodeKeys.ListenerSecurityProtocolMap.Name;
        string[] others = [.. listeners.Where(listener => listener != own)];
        bool isPlain = others.All(static listener => HasName(listener, "PLAINTEXT"));
        // The default map knows the controller's listener only if no other one is secure.
        string? protocols = keys.GetValueOrDefault(map)
            ?? (isPlain ? null : (string?)NodeKeys.ListenerSecurityProtocolMap.Default);
        if (protocols is not null && !Items(protocols).Any(protocol => HasName(protocol, name)))
        {
            keys[map] = $"{protocols},{name}:PLAINTEXT";
        }

        if (others is [string first, ..]
            && !others.Any(static listener => HasName(listener, "PLAINTEXT"))
            && !keys.ContainsKey(NodeKeys.SecurityInterBrokerProtocol.Name))
        {
            keys.TryAdd(NodeKeys.InterBrokerListenerName.Name, first.Split(':')[0]);
        }
    }

    private static string IdOf(IReadOnlyDictionary<string, string> keys) =>
        (keys.GetValueOrDefault(NodeKeys.NodeId.Name) ?? keys.GetValueOrDefault(NodeKeys.BrokerId.Name) ?? "1").Trim();

    private static bool HasName(string item, string name) =>
        item.StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase);

    private static string[] Items(string list) => list.Split(',', StringSplitOptions.TrimEntries);
}
