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

    /// <summary>Translating a pattern is slow for each class of characters in it.</summary>
    private const int FilterLengthMax = 1024;

    /// <summary>If Kafka ignores a change of these, it can lose records.</summary>
    private static readonly string[] KeysThatKeepRecords =
    [
        "log.retention.ms", "log.retention.bytes", "log.cleanup.policy", "log.cleaner.delete.retention.ms",
        "log.cleaner.min.compaction.lag.ms", "min.insync.replicas", "unclean.leader.election.enable",
    ];

    /// <summary>With their defaults in Kafka 3.9.</summary>
    private static readonly (string Name, int Default)[] ThreadCounts =
    [
        ("background.threads", 10),
        ("log.cleaner.threads", 1),
        ("num.io.threads", 8),
        (NetworkThreads, NetworkThreadsDefault),
        ("num.recovery.threads.per.data.dir", 1),
        ("num.replica.fetchers", 1),
    ];

    /// <summary>Null if the change can be stored in ZooKeeper.</summary>
    /// <param name="now">With the layers as they are stored.</param>
    /// <param name="ofAll">
    /// False if it concerns only this broker. Kafka reads those values at a start, when any number of threads is valid.
    /// </param>
    public static string? ProblemOf(BrokerConfigs now, BrokerConfigs next, bool ofAll)
    {
        Dictionary<string, string> none = [];
        (BrokerConfigs othersNow, BrokerConfigs othersNext) =
            (now.With(now.DynamicDefaults, none), next.With(next.DynamicDefaults, none));
        string? problem = ProblemOfLayers(now, next)
            ?? (ofAll
                ? ProblemOfLayers(othersNow, othersNext)
                    ?? ProblemOfDefaults(othersNow.Values, othersNext.Values)
                    ?? ProblemOfListeners(now, next)
                : null)
            ?? next.DynamicDefaults.Except(now.DynamicDefaults).Concat(next.DynamicOwn.Except(now.DynamicOwn))
                .Select(config => ProblemOfValue(config.Key, config.Value, ofAll ? othersNow : now))
                .OfType<string>().FirstOrDefault();
        return problem is null
            ? null
            : $"{problem}. Otherwise brokers of Apache Kafka may ignore all dynamic values, or not start.";
    }

    /// <summary>What is wrong already prevents only the changes that must not be ignored.</summary>
    private static string? ProblemOfLayers(BrokerConfigs now, BrokerConfigs next) =>
        Kafka3Layers.ProblemsOf(next).Except(Kafka3Layers.ProblemsOf(now)).FirstOrDefault()
        ?? (Array.Exists(KeysThatKeepRecords, name => DynamicIn(now, name) != DynamicIn(next, name))
            && Kafka3Layers.ProblemsOf(next).FirstOrDefault() is { } stored
                ? $"Correct another value first: {stored}"
                : null)
        ?? (AreLagsCrossed(next.Values) && !AreLagsCrossed(now.Values)
            ? "log.cleaner.min.compaction.lag.ms must not exceed log.cleaner.max.compaction.lag.ms"
            : null);

    private static string? DynamicIn(BrokerConfigs configs, string name) =>
        configs.DynamicOwn.GetValueOrDefault(name) ?? configs.DynamicDefaults.GetValueOrDefault(name);

    private static bool AreLagsCrossed(ConfigValues values) =>
        (long)values[ConfigTables.Broker.Find("log.cleaner.min.compaction.lag.ms")!]!
        > (long)values[ConfigTables.Broker.Find("log.cleaner.max.compaction.lag.ms")!]!;

    private static string? ProblemOfDefaults(ConfigValues now, ConfigValues next)
    {
        foreach ((string name, int unset) in ThreadCounts)
        {
            ConfigKey key = ConfigTables.Broker.Find(name)!;
            if (BrokerConfigCheck.ProblemOfStep(name, CountIn(now), CountIn(next)) is { } problem)
            {
                return problem;
            }

            int CountIn(ConfigValues values) => values.IsSet(key) ? Math.Max(1, (int)values[key]!) : unset;
        }

        return null;
    }

    /// <summary>The threads of single listeners.</summary>
    private static string? ProblemOfListeners(BrokerConfigs now, BrokerConfigs next)
    {
        return now.DynamicDefaults.Keys.Union(next.DynamicDefaults.Keys)
            .Where(static name => name.EndsWith($".{NetworkThreads}", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(name => BrokerConfigCheck.ProblemOfStep(name, ThreadsIn(now, name), ThreadsIn(next, name)))
            .OfType<string>().FirstOrDefault();

        static int ThreadsIn(BrokerConfigs configs, string name) =>
            NumberIn(configs, name) ?? NumberIn(configs, NetworkThreads) ?? NetworkThreadsDefault;
    }

    /// <summary>As a broker without values of its own has it; null if it is not set.</summary>
    private static int? NumberIn(BrokerConfigs configs, string name) =>
        CountOf(configs.DynamicDefaults.GetValueOrDefault(name)) ?? CountOf(configs.Written.GetValueOrDefault(name));

    private static int? CountOf(string? text) =>
        ConfigTables.Broker.Find(NetworkThreads)!.TryParse(text ?? "", out object? count, out _) ? (int)count! : null;

    /// <summary>Includes what only Kafka can check: whether it finds a class, or the value of a variable.</summary>
    private static string? ProblemOfValue(string name, string text, BrokerConfigs now)
    {
        bool isUnknowable = name == Reporters
            ? text.Split(',').Select(JavaText.Trim).Except(ReportersIn(now.Values))
                .Any(static item => item is not ("" or JmxReporter))
            : name.StartsWith(NodeKeys.ConfigProviders.Name, StringComparison.Ordinal)
                || NodeKeys.ConfigProviders.In(now.Values)
                    .Any(provider => text.Contains($"${{{provider}:", StringComparison.Ordinal))
                || (KeyOfListener(name)?.Type == ConfigType.Class && text != now.Written.GetValueOrDefault(name));
        return isUnknowable ? $"Barnabas cannot check what {name} refers to, so set it through a broker that can"
            : KeyOfListener(name) is { } key && !key.TryParse(text, out _, out string? problem) ? problem
            : name is "metrics.jmx.include" or "metrics.jmx.exclude"
                or "metrics.jmx.whitelist" or "metrics.jmx.blacklist" ? ProblemOfFilter(name, text)
            : null;
    }

    /// <summary>The key behind the prefix of a listener, and perhaps that of a mechanism.</summary>
    private static ConfigKey? KeyOfListener(string name) => name.Split('.', 4) is ["listener", "name", _, var rest]
        ? ConfigTables.Broker.Find(rest) ?? ConfigTables.Broker.Find(rest.Split('.', 2)[^1])
        : null;

    private static string? ProblemOfFilter(string name, string text)
    {
        if (text.Length > FilterLengthMax)
        {
            return $"Barnabas checks {name} only up to {FilterLengthMax} characters, so set it through another broker";
        }

        // Only the syntax counts, and a word boundary is valid wherever the end of the text is.
        char[] pattern = text.ToCharArray();
        for (int at = 1; at < pattern.Length; at += text[at - 1] == '\\' ? 2 : 1)
        {
            pattern[at] = text[at - 1] == '\\' && text[at] is 'b' or 'B' ? 'z' : text[at];
        }

        try
        {
            _ = new JavaPattern(new string(pattern));
            return null;
        }
        catch (FormatException failure)
        {
            return $"{name}: {failure.Message.Replace(new string(pattern), text, StringComparison.Ordinal)}";
        }
    }

    private static IEnumerable<string> ReportersIn(ConfigValues values) =>
        (IEnumerable<string>?)values[ConfigTables.Broker.Find(Reporters)!] ?? [];
}
