using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Finds the brokers whose process has ended long before their sessions expire. Their registrations are left alone,
/// because a broker that is alive after all would not renew its own. Only from the controller's mailbox.
/// </summary>
/// <param name="changed">Called when <see cref="TermMemory.Ended"/> has changed.</param>
internal sealed class BrokerWatches(ControllerContext context, long session, TermMemory memory, Action changed)
{
    private readonly SortedDictionary<(BrokerId Id, long Epoch), BrokerWatch> _watches = [];

    public void Update(MetadataImage image)
    {
        foreach ((BrokerId Id, long Epoch) gone in _watches.Keys
            .Where(known => image.Brokers.GetValueOrDefault(known.Id)?.Epoch != known.Epoch).ToList())
        {
            _watches[gone].Close();
            _watches.Remove(gone);
        }

        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            (BrokerId, long) key = (broker.Id, broker.Epoch);
            if (!_watches.ContainsKey(key) && context.ProbeAddress(broker) is { } address)
            {
                WatchedBroker watched =
                    new(broker.Id, broker.Epoch, address, broker.Features.ContainsKey(UncleanRecovery.FeatureName));
                _watches[key] =
                    new BrokerWatch(context, session, watched, () => OnChanged(key), memory.Ended.Contains(key));
            }
        }
    }

    public void Close() => Update(MetadataImage.Empty);

    private void OnChanged((BrokerId Id, long Epoch) broker)
    {
        BrokerWatch watch = _watches[broker];
        _ = watch.HasEnded ? memory.Ended.Add(broker) : memory.Ended.Remove(broker);
        if (watch.HasEnded
            && memory.Written?.Image.Brokers.GetValueOrDefault(broker.Id) is { InControlledShutdown: false })
        {
            context.Tree.Warn($"The process of broker {broker.Id} has ended: {watch.Broker.Address} refuses "
                + "connections. Its partitions get other leaders now, before its ZooKeeper session expires");
        }

        changed();
    }
}
