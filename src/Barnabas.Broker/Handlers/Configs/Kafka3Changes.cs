using System.Globalization;
using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Changes of broker configurations that Kafka 3.9 refuses. Once such a value is stored, its running brokers ignore
/// the whole layer, also a longer retention that is set later. This broker's values stand in for theirs.
/// </summary>
internal static class Kafka3Changes
{
    private const string Reporters = "metric.reporters";
    private const string JmxReporter = "org.apache.kafka.common.metrics.JmxReporter";
    private const string NetworkThreads = "num.network.threads";
    private const int NetworkThreadsDefault = 3;

    /// <summary>With their defaults in Kafka 3.9.</summary>
    private static readonly (string Name, int Default)[] ThreadCounts =
    [
        ("background.threads", 10),
        ("num.io.threads", 8),
        (NetworkThreads, NetworkThreadsDefault),
        ("num.recovery.threads.per.data.dir", 1),
        ("num.replica.fetchers", 1),
    ];

    /// <summary>Null if the change can be stored in ZooKeeper.</summary>
    /// <param name="ofAll">False if it concerns only this broker, whose directories Kafka may take over later.</param>
    public static string? ProblemOf(BrokerConfigs now, BrokerConfigs next, bool ofAll)
    {
        // The reporters of lower layers may apply again.
        bool setsReporters = (ofAll ? next.DynamicDefaults : next.DynamicOwn).ContainsKey(Reporters);
        string? problem = (setsReporters ? ProblemOfReporters(now.Values, next.Values) : null)
            ?? next.DynamicDefaults.Except(now.DynamicDefaults).Concat(next.DynamicOwn.Except(now.DynamicOwn))
                .Select(static config => ProblemOfFilter(config) ?? ProblemOfOverrides(config))
                .OfType<string>().FirstOrDefault()
            ?? ProblemsOfLocalRetention(next.Values).Except(ProblemsOfLocalRetention(now.Values)).FirstOrDefault()
            ?? (ofAll ? ProblemOfDefaults(now.Values, next.Values) ?? ProblemOfListeners(now, next) : null);
        return problem is null ? null : $"{problem}. Otherwise brokers of Apache Kafka may ignore all dynamic values.";
    }

    private static string? ProblemOfDefaults(ConfigValues now, ConfigValues next)
    {
        foreach ((string name, int unset) in ThreadCounts)
        {
            ConfigKey key = ConfigTables.Broker.Find(name)!;
            if (BrokerConfigCheck.ProblemOfStep(name, CountIn(now), CountIn(next)) is { } problem)
            {
                return problem;
            }

            int CountIn(ConfigValues values) => values.IsSet(key) ? (int)values[key]! : unset;
        }

        return null;
    }

    /// <summary>The keys that may have the prefix of a listener.</summary>
    private static string? ProblemOfListeners(BrokerConfigs now, BrokerConfigs next)
    {
        foreach (string name in now.DynamicDefaults.Keys.Union(next.DynamicDefaults.Keys).Order(StringComparer.Ordinal))
        {
            (int? before, int? after) = (NumberIn(now, name), NumberIn(next, name));
            if (before == after)
            {
                continue;
            }

            if (after <= 0 && (Sets(name, "max.connections") || Sets(name, "max.connection.creation.rate")))
            {
                return $"{name} must be at least 1";
            }

            (int threads, int wanted) = (before ?? ThreadsIn(now), after ?? ThreadsIn(next));
            if (Sets(name, NetworkThreads) && BrokerConfigCheck.ProblemOfStep(name, threads, wanted) is { } step)
            {
                return step;
            }
        }

        return null;

        static bool Sets(string name, string key) => name == key || name.EndsWith($".{key}", StringComparison.Ordinal);

        static int ThreadsIn(BrokerConfigs configs) => NumberIn(configs, NetworkThreads) ?? NetworkThreadsDefault;
    }

    /// <summary>As a broker without values of its own has it; null if it is not set.</summary>
    private static int? NumberIn(BrokerConfigs configs, string name)
    {
        string? text = configs.DynamicDefaults.GetValueOrDefault(name) ?? configs.Written.GetValueOrDefault(name);
        return int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;
    }

    private static IEnumerable<string> ProblemsOfLocalRetention(ConfigValues values)
    {
        (ConfigKey<long> Local, ConfigKey Total)[] limits =
        [
            (TieringKeys.LocalRetentionMs, TopicKeys.RetentionMs),
            (TieringKeys.LocalRetentionBytes, TopicKeys.RetentionBytes),
        ];
        return
            from limit in limits
            let local = limit.Local.In(values)
            let total = (long)TopicSynonyms.DefaultOf(limit.Total, values)!
            where total >= 0 && (local == -1 || local > total)
            select $"{limit.Local.Name} must not exceed log.{limit.Total.Name}";
    }

    /// <summary>Only Apache Kafka can tell whether it finds a class, and it does not start without one.</summary>
    private static string? ProblemOfReporters(ConfigValues now, ConfigValues next) =>
        ReportersIn(next).Except(ReportersIn(now)).FirstOrDefault(static name => name != JmxReporter) is { } added
            ? $"Barnabas cannot load {added}, so add it to {Reporters} through a broker that can"
            : null;

    private static string? ProblemOfFilter(KeyValuePair<string, string> config)
    {
        try
        {
            _ = config.Key.StartsWith("metrics.jmx.", StringComparison.Ordinal) ? new JavaPattern(config.Value) : null;
            return null;
        }
        catch (FormatException failure)
        {
            return $"{config.Key}: {failure.Message}";
        }
    }

    /// <summary>Apache Kafka skips only the empty entries at the end, and trims only the spaces of ASCII.</summary>
    private static string? ProblemOfOverrides(KeyValuePair<string, string> config) =>
        config.Key == NetworkKeys.MaxConnectionsPerIpOverrides.Name
        && (!config.Value.All(char.IsAscii)
            || config.Value.Split(',').SkipWhile(static entry => entry.Trim().Length > 0)
                .Any(static entry => entry.Trim().Length > 0))
            ? $"{config.Key} must have no empty entries, and only characters of ASCII"
            : null;

    private static IEnumerable<string> ReportersIn(ConfigValues values) =>
        (IEnumerable<string>?)values[ConfigTables.Broker.Find(Reporters)!] ?? [];
}
