using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>The settings of a share group that the leaders of its partitions use.</summary>
internal sealed record ShareDeliveryConfig
{
    public required SharePartitionConfig Partitions { get; init; }

    public required FetchIsolation Isolation { get; init; }

    /// <summary><c>earliest</c>, <c>latest</c>, or <c>by_duration:</c> and a duration.</summary>
    public required string OffsetReset { get; init; }

    /// <summary>Empty if there is none.</summary>
    public required string DeadLetterTopic { get; init; }

    public required bool CopiesDeadLetters { get; init; }

    /// <param name="allowsDeadLetters">False before <c>share.version</c> 2.</param>
    public static ShareDeliveryConfig From(
        IReadOnlyDictionary<string, string> own, ConfigValues broker, bool allowsDeadLetters)
    {
        string deadLetterTopic = allowsDeadLetters ? ValueOf(GroupResourceKeys.DeadLetterTopicName) : "";
        return new()
        {
            Partitions = new SharePartitionConfig
            {
                LockDuration = TimeSpan.FromMilliseconds(ValueOf(GroupResourceKeys.ShareRecordLockDurationMs)),
                DeliveryCountLimit = ValueOf(GroupResourceKeys.ShareDeliveryCountLimit),
                InFlightMax = ValueOf(GroupResourceKeys.SharePartitionMaxRecordLocks),
                AllowsRenewal = ValueOf(GroupResourceKeys.ShareRenewAcknowledgeEnable),
                HasDeadLetters = deadLetterTopic.Length > 0,
            },
            Isolation = ValueOf(GroupResourceKeys.ShareIsolationLevel) == "read_committed"
                ? FetchIsolation.Committed
                : FetchIsolation.HighWatermark,
            OffsetReset = ValueOf(GroupResourceKeys.ShareAutoOffsetReset),
            DeadLetterTopic = deadLetterTopic,
            CopiesDeadLetters = ValueOf(GroupResourceKeys.DeadLetterCopyRecordEnable),
        };

        T ValueOf<T>(ConfigKey<T> key) => GroupConfigs.ValueOf(key, own, broker);
    }
}
