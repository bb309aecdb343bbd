using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>The controller that sends control requests.</summary>
/// <param name="Version"><c>inter.broker.protocol.version</c>.</param>
public sealed partial record ControlSender(BrokerId Id, int Epoch, MetadataVersion Version)
{
    /// <summary>3.4-IV0 added the flag for KRaft controllers to all three requests.</summary>
    private const short FirstLevelWithKRaftFlag = 8;

    /// <summary>The listener on which brokers take control requests.</summary>
    public required string ListenerName { get; init; }

    /// <summary>The listener on which followers fetch, if it is another one.</summary>
    public string? InterBrokerListenerName { get; init; }

    /// <summary>A KRaft controller during the migration. It sends requests only to brokers in ZooKeeper mode.</summary>
    public bool IsKRaft { get; init; }

    public bool SendsTo(BrokerRegistration broker) => !broker.Fenced && (!IsKRaft || broker.IsMigratingZkBroker);

    /// <summary>The version of a control request that all brokers of the cluster understand.</summary>
    public short VersionOf(ApiKey api) => (api, Version.Level >= FirstLevelWithKRaftFlag) switch
    {
        (ApiKey.LeaderAndIsr, true) => 7,
        (ApiKey.LeaderAndIsr, false) => 6,
        (ApiKey.UpdateMetadata, true) => 8,
        (ApiKey.UpdateMetadata, false) => 7,
        (ApiKey.StopReplica, true) => 4,
        (ApiKey.StopReplica, false) => 3,
        _ => throw new ArgumentOutOfRangeException(nameof(api), api, "Not a control request."),
    };
}
