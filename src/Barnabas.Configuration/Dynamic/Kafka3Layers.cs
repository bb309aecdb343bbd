using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>
/// Dynamic broker values for which Kafka 3.9 ignores both dynamic layers, and so also a longer retention. A value of
/// the wrong type or range is not among them, because Kafka skips only that value.
/// </summary>
public static class Kafka3Layers
{
    /// <summary>The problem of a value whatever the other values are; null if it has none.</summary>
    public static string? ProblemOf(string name, string text)
    {
        if (BrokerConfigs.FindBehindPrefix(name) is not { } key || !key.TryParse(text, out object? value, out _))
        {
            return null;
        }

        return (name, value) switch
        {
            (_, 0) when key.Name is "max.connections" or "max.connection.creation.rate" => $"{name} must be at least 1",
            ("log.cleaner.threads", 0) or ("log.roll.ms", < 1L) => $"{name} must be at least 1",
            ("log.flush.interval.ms" or "log.roll.jitter.ms", < 0L) => $"{name} must be at least 0",
            ("log.retention.ms", 0L) => $"{name} must not be 0",
            ("max.connections.per.ip.overrides", string list) when !EntriesOf(list).All(IsOverride) =>
                $"{name} must be pairs host:number, without empty entries or spaces other than those of ASCII",
            _ => null,
        };
    }

    /// <summary>The problems of the values that apply to a broker, and of their combinations.</summary>
    public static IEnumerable<string> ProblemsOf(BrokerConfigs configs) =>
        configs.DynamicOwn.UnionBy(configs.DynamicDefaults, static config => config.Key)
            .Select(static config => ProblemOf(config.Key, config.Value))
            .Append(ProblemOfLocal(TieringKeys.LocalRetentionMs, TopicKeys.RetentionMs, configs.Values))
            .Append(ProblemOfLocal(TieringKeys.LocalRetentionBytes, TopicKeys.RetentionBytes, configs.Values))
            .Append(ProblemOfBuffer(configs.Values))
            .Append(ProblemOfAddresses(configs.Values))
            .OfType<string>();

    private static string? ProblemOfLocal(ConfigKey<long> key, ConfigKey topicKey, ConfigValues values)
    {
        (long local, long total) = (key.In(values), (long)TopicSynonyms.DefaultOf(topicKey, values)!);
        return total >= 0 && (local == -1 || local > total) ? $"{key.Name} must not exceed log.{topicKey.Name}" : null;
    }

    private static string? ProblemOfBuffer(ConfigValues values) =>
        CleanerKeys.DedupeBufferSize.In(values) / Math.Max(1, CleanerKeys.Threads.In(values)) <= 1 << 20
            ? $"{CleanerKeys.DedupeBufferSize.Name} must be more than 1 MiB for each of {CleanerKeys.Threads.Name}"
            : null;

    private static string? ProblemOfAddresses(ConfigValues values) =>
        NetworkKeys.MaxConnectionsPerIp.In(values) == 0
        && !EntriesOf(NetworkKeys.MaxConnectionsPerIpOverrides.In(values)).Any()
            ? $"{NetworkKeys.MaxConnectionsPerIp.Name} can be 0 only with overrides"
            : null;

    /// <summary>Java's split skips only the empty entries at the end.</summary>
    private static IEnumerable<string> EntriesOf(string list) =>
        list.Split(',').Select(JavaText.Trim).Reverse().SkipWhile(string.IsNullOrEmpty);

    private static bool IsOverride(string entry) =>
        entry.LastIndexOf(':') is >= 0 and var colon
        && HostAndPort.IsHost(JavaText.Trim(entry[..colon]))
        && int.TryParse(entry.AsSpan(colon + 1), NumberStyles.Integer, CultureInfo.InvariantCulture, out _);
}
