namespace Barnabas.Configuration;

/// <summary>Validates the overrides of a group and adds the defaults.</summary>
public static class GroupConfigs
{
    /// <summary>
    /// The errors in a group's overrides, in Kafka's wording where clients may depend on it; empty if they are valid.
    /// </summary>
    public static IReadOnlyList<string> Check(IReadOnlyDictionary<string, string> overrides, ConfigValues broker)
    {
        List<string> problems = [];
        foreach ((string name, string text) in overrides.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (ConfigTables.Group.Find(name) is not { } key)
            {
                problems.Add($"Unknown group config name: {name}");
            }
            else if (!key.TryParse(text, out object? value, out string? problem))
            {
                problems.Add(problem);
            }
            else
            {
                CheckBounds(key, value, broker, problems);
                CheckName(key, value, broker, problems);
            }
        }

        if (problems.Count == 0)
        {
            CheckSessions(overrides, broker, problems);
        }

        return problems;
    }

    /// <summary>
    /// The value in force for a group: its own, else the broker's default for all groups. The broker's limits apply
    /// also to a value that was set before they were.
    /// </summary>
    public static T ValueOf<T>(ConfigKey<T> key, IReadOnlyDictionary<string, string> overrides, ConfigValues broker)
    {
        object? value = ValueOf((ConfigKey)key, overrides, broker);
        if (value is int number && overrides.ContainsKey(key.Name))
        {
            (ConfigKey? least, ConfigKey? most) = BoundsOf(key);
            number = least is null ? number : Math.Max(number, (int)broker[least]!);
            value = most is null ? number : Math.Min(number, (int)broker[most]!);
        }

        return (T)value!;
    }

    /// <summary>
    /// For many group keys the broker has a minimum and a maximum: group.share.min.…, group.share.max.….
    /// </summary>
    internal static (ConfigKey? Least, ConfigKey? Most) BoundsOf(ConfigKey key)
    {
        int dot = key.Name.IndexOf('.', StringComparison.Ordinal);
        string kind = key.Name[..dot];
        string rest = key.Name[(dot + 1)..];
        // The maximum of streams.num.standby.replicas is group.streams.max.standby.replicas.
        rest = rest.StartsWith("num.", StringComparison.Ordinal) ? rest["num.".Length..] : rest;
        return (
            ConfigTables.Broker.Find($"group.{kind}.min.{rest}"), ConfigTables.Broker.Find($"group.{kind}.max.{rest}"));
    }

    /// <summary>The broker key with the default of a group key, or null.</summary>
    internal static ConfigKey? BrokerKeyOf(ConfigKey key) => key.Name == "streams.assignor.name"
        ? ConfigTables.Broker.Find("group.streams.assignors")
        : ConfigTables.Broker.Find("group." + key.Name);

    internal static object? ValueOf(ConfigKey key, IReadOnlyDictionary<string, string> overrides, ConfigValues broker)
    {
        if (overrides.TryGetValue(key.Name, out string? text) && key.TryParse(text, out object? value, out _))
        {
            return value;
        }

        object? inherited = BrokerKeyOf(key) is { } brokerKey ? broker[brokerKey] : key.Default;
        // A group has one assignor; the default is the first in the broker's list.
        return key.Type == ConfigType.String && inherited is IReadOnlyList<string> list ? list[0] : inherited;
    }

    /// <summary>A member must be able to send a heartbeat within its session, whoever has set which value.</summary>
    private static void CheckSessions(
        IReadOnlyDictionary<string, string> overrides, ConfigValues broker, List<string> problems)
    {
        foreach (string kind in (string[])["consumer", "share", "streams"])
        {
            string session = $"{kind}.session.timeout.ms";
            string heartbeat = $"{kind}.heartbeat.interval.ms";
            if (Value(session) <= Value(heartbeat))
            {
                problems.Add($"{session} must be greater than {heartbeat}");
            }
        }

        int Value(string name)
        {
            ConfigKey? key = ConfigTables.Group.Find(name);
            Invariant.That(key is not null);
            return (int)ValueOf(key, overrides, broker)!;
        }
    }

    private static void CheckBounds(ConfigKey key, object? value, ConfigValues broker, List<string> problems)
    {
        if (value is not int number)
        {
            return;
        }

        (ConfigKey? least, ConfigKey? most) = BoundsOf(key);
        if (least is not null && number < (int)broker[least]!)
        {
            problems.Add($"{key.Name} must be greater than or equal to {least.Name}");
        }

        if (most is not null && number > (int)broker[most]!)
        {
            problems.Add($"{key.Name} must be less than or equal to {most.Name}");
        }
    }

    private static void CheckName(ConfigKey key, object? value, ConfigValues broker, List<string> problems)
    {
        if (value is not string name)
        {
            return;
        }

        if (key == GroupResourceKeys.DeadLetterTopicName && name.StartsWith("__", StringComparison.Ordinal))
        {
            problems.Add($"{key.Name}: DLQ topic name must not start with '__'");
        }

        IReadOnlyList<string> assignors = StreamsKeys.Assignors.In(broker);
        if (key == GroupResourceKeys.StreamsAssignorName && !assignors.Contains(name))
        {
            problems.Add(
                $"{key.Name} '{name}' is not a registered task assignor. Registered assignors are: "
                + $"[{string.Join(", ", assignors)}].");
        }
    }
}
