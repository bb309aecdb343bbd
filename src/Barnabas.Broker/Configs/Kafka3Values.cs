using System.Globalization;
using Barnabas.Configuration;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Values that Kafka 4 accepts, but with which a broker of Kafka 3.9 in ZooKeeper mode cannot start.</summary>
internal static class Kafka3Values
{
    private const int TimeIndexEntryBytes = 12;

    /// <summary>Null if the value can be stored in ZooKeeper.</summary>
    public static string? ProblemOf(ConfigResourceType type, string key, string text, ConfigValues node) =>
        ReasonOf(type, key, text, node) is { } reason
            ? $"Invalid value for configuration {key}: {reason}, or Apache Kafka 3.9 does not start in ZooKeeper mode."
            : null;

    private static string? ReasonOf(ConfigResourceType type, string key, string text, ConfigValues node) =>
        (type, key) switch
        {
            (ConfigResourceType.Topic, "remote.log.copy.disable" or "remote.log.delete.on.disable")
                when TieredTopics.IsOn(text) && !TieringKeys.Enable.In(node) => "it must be false",
            (ConfigResourceType.Topic,
                "leader.replication.throttled.replicas" or "follower.replication.throttled.replicas")
                when !IsReplicaList(text.Trim()) =>
                "it must be * or pairs partitionId:brokerId of 32-bit numbers, without spaces or empty entries",
            (ConfigResourceType.Broker,
                "leader.replication.throttled.rate" or "follower.replication.throttled.rate"
                or "replica.alter.log.dirs.io.max.bytes.per.second")
                when text.Any(static c => c <= ' ') => "it must have no spaces",
            (ConfigResourceType.Topic, "segment.index.bytes") or (ConfigResourceType.Broker, "log.index.size.max.bytes")
                when int.TryParse(text, CultureInfo.InvariantCulture, out int bytes) && bytes < TimeIndexEntryBytes =>
                $"it must be at least {TimeIndexEntryBytes}",
            _ => null,
        };

    private static bool IsReplicaList(string text) =>
        text == "*"
        || text.TrimEnd(',').Length == 0
        || text.TrimEnd(',').Split(',').SelectMany(static pair => pair.Split(':'))
            .All(static number => int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out _));
}
