using Barnabas.Configuration;
using Barnabas.Coordination;

namespace Barnabas.Broker;

/// <summary>Reads the configuration of streams groups (KIP-1071).</summary>
internal static class StreamsGroupSetup
{
    public static StreamsGroupConfig Config(IReadOnlyDictionary<string, string> own, ConfigValues broker) => new()
    {
        SessionTimeoutMs = GroupConfigs.ValueOf(GroupResourceKeys.StreamsSessionTimeoutMs, own, broker),
        HeartbeatIntervalMs = GroupConfigs.ValueOf(GroupResourceKeys.StreamsHeartbeatIntervalMs, own, broker),
        AssignmentIntervalMs = GroupConfigs.ValueOf(GroupResourceKeys.StreamsAssignmentIntervalMs, own, broker),
        OffloadsAssignor = GroupConfigs.ValueOf(GroupResourceKeys.StreamsAssignorOffloadEnable, own, broker),
        InitialRebalanceDelayMs = GroupConfigs.ValueOf(GroupResourceKeys.StreamsInitialRebalanceDelayMs, own, broker),
        StandbyReplicas = GroupConfigs.ValueOf(GroupResourceKeys.StreamsNumStandbyReplicas, own, broker),
        // Apache Kafka 4.4 has this key, but moves tasks at once. So do groups here, unless somebody has set it.
        WarmupReplicas = own.ContainsKey(GroupResourceKeys.StreamsNumWarmupReplicas.Name)
            || broker.IsSet(StreamsKeys.NumWarmupReplicas)
                ? GroupConfigs.ValueOf(GroupResourceKeys.StreamsNumWarmupReplicas, own, broker)
                : 0,
        RackAwareTags = GroupConfigs.ValueOf(GroupResourceKeys.StreamsRackAwareAssignmentTags, own, broker),
        TaskOffsetIntervalMs = GroupConfigs.ValueOf(GroupResourceKeys.StreamsTaskOffsetIntervalMs, own, broker),
        AcceptableRecoveryLag = GroupConfigs.ValueOf(GroupResourceKeys.StreamsAcceptableRecoveryLag, own, broker),
    };
}
