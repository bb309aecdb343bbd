using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>A value of <c>/controller_epoch</c>, and the zxid that wrote it. The default stands for no znode.</summary>
internal readonly record struct SeenControllerEpoch(int Epoch, long Zxid)
{
    /// <summary>Null if the znode is malformed.</summary>
    public static SeenControllerEpoch? Of(Znode? node) => node is null ? default(SeenControllerEpoch)
        : ControllerEpochZnode.Decode(node.Data).Value is { } value ? new SeenControllerEpoch(value.Epoch, node.Mzxid)
        : null;

    /// <summary>Each election raises the epoch, so only a tool deletes the znode or writes it otherwise.</summary>
    public bool IsSetBackFrom(SeenControllerEpoch earlier) =>
        earlier.Zxid > 0 && Zxid != earlier.Zxid && Epoch <= earlier.Epoch;
}
