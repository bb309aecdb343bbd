using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>The sender of a control request, and the epoch of the broker for which it is meant.</summary>
public readonly record struct ControlOrigin(BrokerId Controller, int ControllerEpoch, bool IsKRaft, long BrokerEpoch)
{
    /// <summary>Before the first request.</summary>
    public static ControlOrigin None { get; } = new(BrokerId.None, -1, false, -1);

    /// <summary>
    /// Refuses a request of a deposed controller, or for an earlier registration of the broker (KIP-380). A later
    /// broker epoch is accepted, because the controller may see a registration before the broker does.
    /// </summary>
    /// <param name="latest">The origin of the last request that was accepted.</param>
    /// <param name="brokerEpoch">The broker's epoch with this kind of controller.</param>
    public ErrorCode Check(ControlOrigin latest, long brokerEpoch) =>
        BrokerEpoch != -1 && BrokerEpoch < brokerEpoch ? ErrorCode.StaleBrokerEpoch
        : ControllerEpoch < latest.ControllerEpoch ? ErrorCode.StaleControllerEpoch
        : ErrorCode.None;
}
