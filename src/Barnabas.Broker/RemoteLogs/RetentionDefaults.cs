using System.Globalization;
using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>
/// The keys of a broker's file that decide how long records and offsets are kept. A backup has them, so that a restore
/// can refuse a configuration that would delete what it restores. Pure.
/// </summary>
public static class RetentionDefaults
{
    private const string Policy = "log.cleanup.policy";
    private const long Unlimited = -1;

    /// <summary>The values by key. Retention is always in milliseconds.</summary>
    public static Dictionary<string, string> Of(NodeConfiguration node)
    {
        TopicSettings topic = TopicSettings.From(new Dictionary<string, string>(), node.Values);
        return new()
        {
            [Policy] = string.Join(',', LogKeys.LogCleanupPolicy.In(node.Values)),
            ["log.retention.ms"] = Text(topic.Retention),
            ["log.retention.bytes"] = Text(topic.RetentionBytes ?? Unlimited),
            ["log.cleaner.delete.retention.ms"] = Text(topic.DeleteRetention),
            ["log.cleaner.min.compaction.lag.ms"] = Text(topic.CompactionLagMin),
            ["offsets.retention.minutes"] = Text(GroupKeys.OffsetsRetentionMinutes.In(node.Values)),
        };
    }

    /// <summary>The keys with which a node keeps less than by an earlier result of <see cref="Of"/>.</summary>
    public static IEnumerable<string> FindShorter(NodeConfiguration node, IReadOnlyDictionary<string, string> saved) =>
        from entry in Of(node)
        let before = saved.GetValueOrDefault(entry.Key, entry.Value)
        where entry.Key == Policy
            ? entry.Value.Split(',', StringSplitOptions.RemoveEmptyEntries).Except(before.Split(',')).Any()
            : Limit(entry.Value) < Limit(before)
        select $"{entry.Key} is '{entry.Value}' instead of '{before}'";

    private static long Limit(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long number) && number >= 0 ? number : long.MaxValue;

    private static string Text(TimeSpan? time) => Text(
        time is not { } limit ? Unlimited : limit == TimeSpan.MaxValue ? long.MaxValue : (long)limit.TotalMilliseconds);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
