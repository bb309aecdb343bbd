using System.Collections.Concurrent;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The <see cref="TreeAccess"/> in each broker's last heartbeat. The tree does not show it, because a backup brings
/// back registrations that nobody uses. From any thread.
/// </summary>
internal sealed class TreeAccessReports(MetadataQuorum quorum)
{
    private readonly ConcurrentDictionary<BrokerId, (long Epoch, TreeAccess Access)> _last = new();

    public void Take(BrokerHeartbeatRequest heartbeat)
    {
        if (quorum.CommittedImage.TryGetBroker(new BrokerId(heartbeat.BrokerId), out BrokerRegistration? broker)
            && heartbeat.BrokerEpoch >= broker.Epoch)
        {
            _last[broker.Id] = (heartbeat.BrokerEpoch, (TreeAccess)heartbeat.TreeAccess);
        }
    }

    public TreeAccess Of(BrokerRegistration broker) =>
        _last.TryGetValue(broker.Id, out (long Epoch, TreeAccess Access) last) && last.Epoch == broker.Epoch
            ? last.Access
            : TreeAccess.Connected;
}
