using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>
/// Values in the metadata that are not valid. Requests cannot store one, but a tool that writes to ZooKeeper, or
/// another version, can. Where the default could delete what the value was meant to keep, a value that keeps everything
/// applies instead. That needs no memory of the last valid value, so it holds after a restart or migration too.
/// </summary>
public static class StoredValues
{
    private const string Never = "9223372036854775807";

    /// <summary><c>min.insync.replicas</c> counts only up to the number of replicas.</summary>
    private const string AllReplicas = "2147483647";

    /// <summary>The least <c>segment.bytes</c> in Kafka 3.</summary>
    private const int FormerSegmentBytesMin = 14;

    /// <summary>
    /// The values for a topic or a layer of brokers whose configuration is unknown. They keep all records, also in
    /// topics that have their own <c>cleanup.policy</c> and take the limits from the broker. No write is acknowledged
    /// by fewer replicas than intended.
    /// </summary>
    /// <param name="lastPolicy">The last <c>log.cleanup.policy</c> that was read in a layer of brokers.</param>
    public static IEnumerable<(string Key, string Value)> ForUnreadable(bool isBroker, string? lastPolicy)
    {
        (string log, string cleaner) = isBroker ? ("log.", "log.cleaner.") : ("", "");

        // Topics that inherit the policy can have their own limits.
        (string, string)[] policy = isBroker ? [(StoredPolicy.BrokerKey, StoredPolicy.PlaceholderFor(lastPolicy))] : [];
        return
        [
            ($"{log}retention.ms", "-1"),
            ($"{log}retention.bytes", "-1"),
            .. policy,
            ($"{cleaner}delete.retention.ms", Never),
            ($"{cleaner}min.compaction.lag.ms", Never),
            ($"{cleaner}max.compaction.lag.ms", Never),
            ("unclean.leader.election.enable", "false"),
            ("min.insync.replicas", AllReplicas),
        ];
    }

    /// <summary>
    /// Like <see cref="BrokerConfigs.Follow"/>, but a value that is invalid or refused is replaced by a safe one. The
    /// last value would be gone after a restart.
    /// </summary>
    public static BrokerConfigs Follow(
        BrokerConfigs current,
        IReadOnlyDictionary<string, string> defaults,
        IReadOnlyDictionary<string, string> own,
        out IReadOnlyList<string> problems)
    {
        (defaults, own) = (Repair(defaults, current.DynamicDefaults), Repair(own, current.DynamicOwn));
        BrokerConfigs next = current.Follow(defaults, own, out problems);
        return problems.Count == 0
            ? next
            : next.Follow(ReplaceRefused(defaults, next.DynamicDefaults), ReplaceRefused(own, next.DynamicOwn), out _);
    }

    /// <summary>True if a topic's value is invalid, and nothing else takes its place.</summary>
    /// <param name="isLastKnown">The broker has applied an earlier configuration of the topic.</param>
    public static bool IsIgnored(string topicKey, string text, bool isLastKnown) =>
        ConfigTables.Topic.Find(topicKey) is { } key
        && (!TryRead(key, text, out _)
            || (isLastKnown && FallbackOf(topicKey, text) is not null && !key.TryParse(text, out _, out _)));

    /// <summary>
    /// A value of a topic's or broker's key that keeps the records which either of two values keeps; null if all its
    /// values do. Null in place of a value stands for the default.
    /// </summary>
    public static string? KeepingBoth(string name, string? used, string? stored)
    {
        if (StoredPolicy.IsKey(name))
        {
            return StoredPolicy.PlaceholderFor(used);
        }

        return SafeValueOf(name) is not null
            && ulong.TryParse(used, CultureInfo.InvariantCulture, out ulong first)
            && ulong.TryParse(stored, CultureInfo.InvariantCulture, out ulong second)
                ? first > second ? used : stored
                : SafeValueOf(name);
    }

    /// <summary>A sentence for each invalid value of a topic, with its effect.</summary>
    public static IEnumerable<string> ProblemsOfTopic(IReadOnlyDictionary<string, string> overrides) =>
        ProblemsOf(ConfigTables.Topic, overrides);

    /// <summary>The same for a dynamic layer of brokers.</summary>
    public static IEnumerable<string> ProblemsOfBroker(IReadOnlyDictionary<string, string> layer) =>
        ProblemsOf(ConfigTables.Broker, layer);

    /// <summary>The value of a topic's key, or the one that applies in its place. False if there is neither.</summary>
    internal static bool TryRead(ConfigKey key, string text, out object? value)
    {
        if (key.TryParse(text, out value, out _))
        {
            return true;
        }

        value = SmallSegmentBytes(key, text);
        return value is not null
            || ((SafeValueOf(key.Name) ?? FallbackOf(key.Name, text)) is { } safe
                && key.TryParse(safe, out value, out _));
    }

    /// <summary>A size of segments that Kafka 3 accepts, for a topic or for brokers; otherwise null.</summary>
    internal static int? SmallSegmentBytes(ConfigKey key, string text) =>
        key.Name is "segment.bytes" or "log.segment.bytes"
        && int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out int bytes)
        && bytes >= FormerSegmentBytesMin
            ? bytes
            : null;

    /// <summary>A layer of brokers in which each invalid value is replaced by a safe one, or by the last one.</summary>
    public static IReadOnlyDictionary<string, string> Repair(
        IReadOnlyDictionary<string, string> layer, IReadOnlyDictionary<string, string> last)
    {
        Dictionary<string, string>? repaired = null;
        foreach ((string name, string text) in layer)
        {
            if (ConfigTables.Broker.Find(name) is { } key
                && !key.TryParse(text, out _, out _)
                && SmallSegmentBytes(key, text) is null
                && (SafeValueOf(name) ?? last.GetValueOrDefault(name) ?? FallbackOf(name, text)) is { } instead)
            {
                Replace(repaired ??= new(layer, StringComparer.Ordinal), name, instead);
            }
        }

        return repaired ?? layer;
    }

    private static Dictionary<string, string> ReplaceRefused(
        IReadOnlyDictionary<string, string> wanted, IReadOnlyDictionary<string, string> accepted)
    {
        Dictionary<string, string> layer = new(accepted, StringComparer.Ordinal);
        foreach ((string name, string text) in wanted)
        {
            if (accepted.GetValueOrDefault(name) != text && SafeValueOf(name) is { } safe)
            {
                Replace(layer, name, safe);
            }
        }

        return layer;
    }

    private static void Replace(Dictionary<string, string> layer, string name, string value)
    {
        layer[name] = value;
        if (name == "log.cleaner.min.compaction.lag.ms")
        {
            // The maximum must not be below the minimum.
            layer["log.cleaner.max.compaction.lag.ms"] = Never;
        }
    }

    /// <summary>The value of a topic's or broker's key that keeps all records; null if all its values do.</summary>
    private static string? SafeValueOf(string name) => name switch
    {
        "retention.ms" or "log.retention.ms" or "log.retention.minutes" or "log.retention.hours" => "-1",
        "retention.bytes" or "log.retention.bytes" => "-1",
        "cleanup.policy" or "log.cleanup.policy" => "",
        "delete.retention.ms" or "log.cleaner.delete.retention.ms" => Never,
        "min.compaction.lag.ms" or "log.cleaner.min.compaction.lag.ms" => Never,
        "unclean.leader.election.enable" => "false",
        _ => null,
    };

    /// <summary>
    /// For keys that decide how records are written: the strictest value. It has a cost, so it applies only if the last
    /// valid value is unknown. With the time of the append, retention deletes no record early.
    /// </summary>
    private static string? FallbackOf(string name, string text) => name switch
    {
        "min.insync.replicas" => AllReplicas,
        "message.timestamp.type" or "log.message.timestamp.type" =>
            text.Trim().Equals("CreateTime", StringComparison.OrdinalIgnoreCase) ? "CreateTime" : "LogAppendTime",
        "flush.messages" or "log.flush.interval.messages" => "1",
        "flush.ms" or "log.flush.interval.ms" => "0",
        _ => null,
    };

    private static IEnumerable<string> ProblemsOf(ConfigTable table, IReadOnlyDictionary<string, string> values)
    {
        foreach ((string name, string text) in values)
        {
            if (table.Find(name) is { } key
                && !(StoredPolicy.IsKey(name) && StoredPolicy.IsPlaceholder(text))
                && !key.TryParse(text, out _, out string? problem))
            {
                yield return $"{problem.TrimEnd('.')}. " + SafeValueOf(name) switch
                {
                    null when SmallSegmentBytes(key, text) is not null => "It applies, as in Kafka 3",
                    null when FallbackOf(name, text) is { } fallback =>
                        $"Until it is corrected, the last valid value applies, or {name}={fallback} if that is unknown",
                    null => "It is ignored",
                    "" => "Until it is corrected, no records are deleted or compacted",
                    var safe => $"Until it is corrected, {name}={safe} applies, so that no records are lost",
                };
            }
        }
    }
}
