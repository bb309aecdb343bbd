namespace Barnabas.Configuration;

/// <summary>The rules between the keys of consumer, share and streams groups.</summary>
internal static class GroupRules
{
    public static void Check(NodeSource source, ConfigValues values)
    {
        // The default for all groups must be within the limits of what each may set.
        foreach (ConfigKey key in ConfigTables.Group.Keys)
        {
            (ConfigKey? least, ConfigKey? most) = GroupConfigs.BoundsOf(key);
            AtLeast(most, least);
            if (GroupConfigs.BrokerKeyOf(key) is not { } inherited)
            {
                continue;
            }

            AtLeast(inherited, least);
            if (most is not null && Value(inherited) > Value(most))
            {
                Report(inherited, $"{inherited.Name} must be less than or equal to {most.Name}");
            }
        }

        foreach (string kind in (string[])["consumer", "share", "streams"])
        {
            ConfigKey heartbeat = ConfigTables.Broker.Find($"group.{kind}.heartbeat.interval.ms")!;
            ConfigKey session = ConfigTables.Broker.Find($"group.{kind}.session.timeout.ms")!;
            if (Value(heartbeat) >= Value(session))
            {
                source.Refuse(heartbeat, $"{heartbeat.Name} must be less than {session.Name}");
            }
        }

        AtLeast(ShareKeys.MaxShareSessions, ShareKeys.MaxSize);

        void AtLeast(ConfigKey? key, ConfigKey? least)
        {
            if (key is not null && least is not null && Value(key) < Value(least))
            {
                Report(key, $"{key.Name} must be greater than or equal to {least.Name}");
            }
        }

        // Earlier releases have started with any value of the other keys, and must not be stopped by an upgrade.
        void Report(ConfigKey key, string message)
        {
            if (key.Name.EndsWith(".heartbeat.interval.ms", StringComparison.Ordinal)
                || key.Name.EndsWith(".session.timeout.ms", StringComparison.Ordinal))
            {
                source.Refuse(key, message);
            }
            else
            {
                source.Note(key.Name, $"{message}; Apache Kafka would not start with this");
            }
        }

        int Value(ConfigKey key) => (int)values[key]!;
    }
}
