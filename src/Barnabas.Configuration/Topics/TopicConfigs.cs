namespace Barnabas.Configuration;

/// <summary>Validates the overrides of a topic and adds the defaults.</summary>
public static class TopicConfigs
{
    /// <summary>
    /// The errors in a topic's overrides, in Kafka's wording where clients may depend on it; empty if they are valid.
    /// Takes all overrides that the topic will have, not only those that change.
    /// </summary>
    public static IReadOnlyList<string> Check(IReadOnlyDictionary<string, string> overrides, ConfigValues broker)
    {
        List<string> problems = [];
        foreach ((string name, string text) in overrides.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (ConfigTables.Topic.Find(name) is not { } key)
            {
                problems.Add($"Unknown topic config name: {name}");
            }
            else if (!key.TryParse(text, out _, out string? problem))
            {
                problems.Add(problem);
            }
        }

        if (problems.Count == 0)
        {
            CheckTogether(Values(overrides, broker), broker, problems);
        }

        return problems;
    }

    /// <summary>The values of all topic keys: the overrides, and otherwise the broker's defaults.</summary>
    internal static ConfigValues Values(IReadOnlyDictionary<string, string> overrides, ConfigValues broker)
    {
        Dictionary<ConfigKey, object?> values = [];
        foreach (ConfigKey key in ConfigTables.Topic.Keys)
        {
            values[key] = overrides.TryGetValue(key.Name, out string? text)
                && StoredValues.TryRead(key, text, out object? value)
                ? value
                : TopicSynonyms.DefaultOf(key, broker);
        }

        return new ConfigValues(values);
    }

    private static void CheckTogether(ConfigValues values, ConfigValues broker, List<string> problems)
    {
        ConfigKey least = Key("min.compaction.lag.ms");
        ConfigKey most = Key("max.compaction.lag.ms");
        if ((long)values[least]! > (long)values[most]!)
        {
            problems.Add(
                $"conflict topic config setting {least.Name} ({values[least]}) > {most.Name} ({values[most]})");
        }

        problems.AddRange(TopicTiering.Check(values, broker));
    }

    private static ConfigKey Key(string name)
    {
        ConfigKey? key = ConfigTables.Topic.Find(name);
        Invariant.That(key is not null);
        return key;
    }
}
