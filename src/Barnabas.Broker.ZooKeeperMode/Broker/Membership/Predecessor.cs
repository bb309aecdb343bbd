using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Waits, before the first registration, until a controller of Apache Kafka has noticed that the last process is gone.
/// One that is elected meanwhile would see no change, and leave replicas that may have lost records in sync and in
/// their leader epoch (I-01). Barnabas's controller sees that in the registration. On the metadata mailbox.
/// </summary>
/// <param name="timeout">After this time the broker registers anyway. Its replicas are still unproven then.</param>
internal sealed class Predecessor(
    ClusterBrokers brokers, BrokerId self, IEnumerable<TopicPartition> unproven, TimeSpan timeout, IMailbox mailbox)
{
    private List<TopicPartition> _named = [.. unproven];
    private MonotonicTime? _deadline;

    /// <summary>Calls back with true if the broker may register.</summary>
    public void Check(IZooKeeper tree, Action<bool> done)
    {
        _deadline ??= mailbox.Now + timeout;
        if (_named.Count == 0 || !brokers.HasOthers || mailbox.Now >= _deadline)
        {
            _named = [];
            done(true);
            return;
        }

        ZnodeTree read = new();
        TreeReader.ReadNodes(tree, _named.Select(PathOf).Append(ZnodePaths.Controller), read, problem =>
        {
            if (problem is null)
            {
                ControllerZnode? controller = ControllerZnode.Decode(read.Find(ZnodePaths.Controller)?.Data).Value;
                _named = controller is not null && (controller.IsKRaft || IsOtherBarnabas(controller.Broker))
                    ? []
                    : _named.FindAll(id => IsNamed(read.Find(PathOf(id))));
            }

            done(_named.Count == 0);
        });
    }

    private static string PathOf(TopicPartition id) => ZnodePaths.PartitionState(id.Topic, id.Partition);

    private bool IsOtherBarnabas(BrokerId broker) => broker != self && brokers.IsBarnabas(broker);

    /// <summary>The last in-sync replica stays one when its broker is gone.</summary>
    private bool IsNamed(Znode? node) =>
        node is not null
        && PartitionStateZnode.Decode(node.Path, node.Data).Value is { } state
        && (state.Leader == self || (state.Isr.Length > 1 && state.Isr.Contains(self)));
}
