namespace Barnabas.Configuration;

/// <summary>The settings of a topic with remote storage, with inherited values filled in. -1 means no limit.</summary>
public sealed record TopicTiering(
    long LocalRetentionMs, long LocalRetentionBytes, long CopyLagMs, long CopyLagBytes, bool IsCopyDisabled)
{
    private const long Inherited = -2;

    private static readonly Limits Age =
        new(TopicKeys.RetentionMs, TopicKeys.LocalRetentionMs, TopicKeys.RemoteCopyLagMs);

    private static readonly Limits Size =
        new(TopicKeys.RetentionBytes, TopicKeys.LocalRetentionBytes, TopicKeys.RemoteCopyLagBytes);

    internal static TopicTiering? From(ConfigValues topic, ConfigValues broker) =>
        TopicKeys.RemoteStorageEnable.In(topic) && TieringKeys.Enable.In(broker)
            ? new(
                Age.LocalIn(topic),
                Size.LocalIn(topic),
                Age.LagIn(topic),
                Size.LagIn(topic),
                TopicKeys.RemoteCopyDisable.In(topic))
            : null;

    /// <summary>The rules of KIP-405 and KIP-950.</summary>
    internal static IEnumerable<string> Check(ConfigValues topic, ConfigValues broker)
    {
        if (!TopicKeys.RemoteStorageEnable.In(topic))
        {
            return [];
        }

        if (!TieringKeys.Enable.In(broker))
        {
            return
            [
                "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with "
                + $"{TopicKeys.RemoteStorageEnable.Name}=true: all nodes need {TieringKeys.Enable.Name}=true.",
            ];
        }

        return TopicKeys.CleanupPolicy.In(topic).Contains("compact")
            ? ["A topic with remote storage cannot be compacted: cleanup.policy must be delete or empty."]
            : new[] { Size.ProblemIn(topic), Age.ProblemIn(topic) }.OfType<string>();
    }

    private sealed record Limits(ConfigKey<long> Total, ConfigKey<long> Local, ConfigKey<long> Lag)
    {
        /// <summary>At most the total, which a later change of the broker's defaults may violate.</summary>
        public long LocalIn(ConfigValues topic) =>
            Local.In(topic) == Inherited || ExceedsTotal(topic) ? Math.Max(-1, Total.In(topic)) : Local.In(topic);

        public long LagIn(ConfigValues topic) => Lag.In(topic) < 0 ? LocalIn(topic) : Lag.In(topic);

        public string? ProblemIn(ConfigValues topic)
        {
            (long total, long local, long lag) = (Total.In(topic), Local.In(topic), Lag.In(topic));
            if (ExceedsTotal(topic))
            {
                return $"Invalid value {local} for configuration {Local.Name}: it exceeds {Total.Name}={total}.";
            }

            if (LocalIn(topic) is >= 0 and long kept && lag > kept)
            {
                return $"Invalid value {lag} for configuration {Lag.Name}: it exceeds {Local.Name}={kept}.";
            }

            return TopicKeys.RemoteCopyDisable.In(topic) && local != Inherited && local != total
                ? $"With {TopicKeys.RemoteCopyDisable.Name}=true, {Local.Name} must be -2 or equal to {Total.Name}."
                : null;
        }

        private bool ExceedsTotal(ConfigValues topic) =>
            Total.In(topic) >= 0 && (Local.In(topic) == -1 || Local.In(topic) > Total.In(topic));
    }
}
