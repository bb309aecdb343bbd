namespace Barnabas.Configuration;

/// <summary>The rules for a broker in ZooKeeper mode and for a controller that migrates, as in Kafka 3.9.</summary>
internal static class ZooKeeperRules
{
    private static readonly Version FirstWithVerification = new(3, 6);

    /// <summary>True for the file of a broker in ZooKeeper mode.</summary>
    public static bool IsBrokerFile(NodeSource source) =>
        source.Has(ZooKeeperKeys.Connect)
        && source.Entries.GetValueOrDefault(NodeKeys.ProcessRoles.Name).Value?.Trim() is null or "";

    /// <summary>True if the keys of <see cref="ConfigTables.ZooKeeper"/> count.</summary>
    public static bool UsesZooKeeper(NodeSource source) =>
        IsBrokerFile(source)
        || (source.Entries.TryGetValue(ZooKeeperKeys.MigrationEnable.Name, out PropertyEntry flag)
            && !flag.Value.Trim().Equals("false", StringComparison.OrdinalIgnoreCase)
            && source.Entries.GetValueOrDefault(NodeKeys.ProcessRoles.Name).Value?.Trim() == "controller");

    /// <summary>Expresses the file of a 3.9 broker in the keys of Kafka 4, which the rest of the node reads.</summary>
    public static void Translate(NodeSource source)
    {
        source.RemoveIf(NodeKeys.ProcessRoles, "");
        source.RemoveIf(NodeKeys.BrokerId, "-1");
        source.RemoveIf(NodeKeys.NodeId, "-1");
        source.FillFrom(LogKeys.LogMessageTimestampBeforeMaxMs, ZooKeeperKeys.TimestampDifferenceMaxMs);
        source.FillFrom(LogKeys.LogMessageTimestampAfterMaxMs, ZooKeeperKeys.TimestampDifferenceMaxMs);
        source.FillFrom(
            ConfigTables.Broker.Find("delegation.token.secret.key")!, ZooKeeperKeys.DelegationTokenMasterKey);
        // Kafka 4 refuses records from the future by default, Kafka 3.9 does not.
        source.SetDefault(LogKeys.LogMessageTimestampAfterMaxMs, "9223372036854775807");
        if (source.Entries.TryGetValue(ZooKeeperKeys.InterBrokerProtocolVersion.Name, out PropertyEntry version)
            && ProtocolVersions.ReleaseOf(version.Value.Trim()) < FirstWithVerification)
        {
            // Older transaction coordinators cannot be asked (KIP-890).
            source.SetDefault(TransactionKeys.PartitionVerificationEnable, "false");
        }
    }

    public static void CheckBroker(NodeSource source, ConfigValues values, NodeListeners listeners)
    {
        CheckEnsemble(source, values);
        CheckId(source, values);
        CheckProtocolVersion(source, values);
        CheckControlPlane(source, values, listeners);
        if (ZooKeeperKeys.MigrationEnable.In(values))
        {
            CheckMigratingBroker(source, values);
        }
    }

    public static void CheckEnsemble(NodeSource source, ConfigValues values)
    {
        string key = ZooKeeperKeys.Connect.Name;
        if (string.IsNullOrEmpty(ZooKeeperKeys.Connect.In(values)))
        {
            source.Refuse(key, $"{key} must name the servers of ZooKeeper, as host:port,host:port");
        }
    }

    private static void CheckId(NodeSource source, ConfigValues values)
    {
        bool generates = ZooKeeperKeys.BrokerIdGenerationEnable.In(values);
        int reserved = ZooKeeperKeys.ReservedBrokerMaxId.In(values);
        string generation = ZooKeeperKeys.BrokerIdGenerationEnable.Name;
        if (!source.Has(NodeKeys.BrokerId) && !generates)
        {
            source.Refuse(generation, $"broker.id must be set, because {generation}=false");
        }
        else if (generates && NodeKeys.BrokerId.In(values) > reserved)
        {
            source.Refuse(
                NodeKeys.BrokerId,
                $"broker.id must be at most {ZooKeeperKeys.ReservedBrokerMaxId.Name} ({reserved}), because higher ids "
                + $"are generated. Raise that, or set {generation}=false");
        }
    }

    private static void CheckProtocolVersion(NodeSource source, ConfigValues values)
    {
        ConfigKey<string> key = ZooKeeperKeys.InterBrokerProtocolVersion;
        string text = key.In(values);
        if (ProtocolVersions.IsTooOld(text))
        {
            source.Refuse(
                key,
                $"{key.Name}={text} is too old, allowed: 3.3 to 3.9. Upgrade all brokers of Apache Kafka to 3.3 or "
                + "later, raise this key on all of them in a rolling restart, and then replace them");
        }
        else if (!ProtocolVersions.IsSupported(text))
        {
            source.Refuse(key, $"Invalid value {text} for configuration {key.Name}, allowed: 3.3 to 3.9");
        }
        else if (ZooKeeperKeys.MigrationEnable.In(values) && ProtocolVersions.IsTooOldForMigration(text))
        {
            source.Refuse(
                key,
                $"{key.Name}={text} is too old for {ZooKeeperKeys.MigrationEnable.Name}=true, allowed: 3.6 to 3.9. "
                + "Raise it on all brokers first");
        }
    }

    private static void CheckControlPlane(NodeSource source, ConfigValues values, NodeListeners listeners)
    {
        ConfigKey<string?> key = ZooKeeperKeys.ControlPlaneListenerName;
        if (key.In(values)?.ToUpperInvariant() is not { } name)
        {
            return;
        }

        string[] others = [.. listeners.AdvertisedForBroker.Select(static listener => listener.Name)
            .Where(other => other != listeners.InterBrokerName)];
        if (!others.Contains(name))
        {
            source.Refuse(
                key,
                $"{key.Name} ({name}) must be an advertised listener other than the one for replication "
                + $"({listeners.InterBrokerName})");
        }
    }

    private static void CheckMigratingBroker(NodeSource source, ConfigValues values)
    {
        string flag = ZooKeeperKeys.MigrationEnable.Name;
        if (!source.Has(NodeKeys.BrokerId))
        {
            source.Refuse(
                flag,
                $"{flag}=true needs broker.id. Take the generated id from meta.properties, and set "
                + $"{ZooKeeperKeys.BrokerIdGenerationEnable.Name}=false");
        }

        if (!source.Has(NodeKeys.ControllerListenerNames))
        {
            source.Refuse(flag, $"{flag}=true needs {NodeKeys.ControllerListenerNames.Name}");
        }

        IReadOnlyList<QuorumVoter> voters = NodeConfiguration.VotersOf(values);
        string votersName = QuorumKeys.ControllerQuorumVoters.Name;
        if (voters.Count == 0 && QuorumKeys.ControllerQuorumBootstrapServers.In(values).Count == 0)
        {
            source.Refuse(
                flag, $"{flag}=true needs {votersName} or {QuorumKeys.ControllerQuorumBootstrapServers.Name}");
        }

        if (voters.Any(voter => voter.NodeId == NodeKeys.BrokerId.In(values)))
        {
            source.Refuse(votersName, $"The controllers in {votersName} must have other ids than the brokers");
        }
    }
}
