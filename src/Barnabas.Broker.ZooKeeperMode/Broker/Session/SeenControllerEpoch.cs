using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>A value of <c>/controller_epoch</c>, and the zxid that wrote it. The default stands for no znode.</summary>
internal readonly record struct SeenControllerEpoch(int Epoch, long Zxid)
{
    /// <summary>Null if the znode is malformed.</summary>
    public static SeenControllerEpoch? Of(Znode? node)
    {
        if (node is null)
        {
            return default(SeenControllerEpoch);
        }

        return ControllerEpochZnode.Decode(node.Data).Value is { } value
            ? new SeenControllerEpoch(value.Epoch, node.Mzxid)
            : null;
    }

    /// <summary>True if the znode was deleted, or written without a higher epoch. No election does that.</summary>
    public bool IsSetBackFrom(SeenControllerEpoch earlier) =>
        earlier.Zxid > 0 && Zxid != earlier.Zxid && Epoch <= earlier.Epoch;
}
