using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>How much of the quorum's log the brokers in ZooKeeper mode have been told. Immutable.</summary>
/// <param name="Acknowledged">The offset of the last image that each has acknowledged to this controller.</param>
/// <param name="WithoutSession">Those that were not registered in ZooKeeper when it was last read.</param>
internal sealed record BrokerProgress(
    ImmutableDictionary<BrokerId, long> Acknowledged, ImmutableHashSet<BrokerId> WithoutSession)
{
    public static BrokerProgress Unknown { get; } = new(ImmutableDictionary<BrokerId, long>.Empty, []);

    /// <summary>
    /// A broker leads nothing that was deleted up to this offset. Its epoch is the offset of its registration, and a
    /// new process leads only when it is told to.
    /// </summary>
    public long OffsetOf(BrokerRegistration broker) =>
        Math.Max(broker.Epoch, Acknowledged.GetValueOrDefault(broker.Id, -1));

    /// <summary>
    /// The brokers that may still lead what was deleted up to an offset. A fenced one does not know that it is, so it
    /// counts until its session in ZooKeeper has ended too.
    /// </summary>
    public List<BrokerId> Behind(MetadataImage image, long offset) =>
    [
        .. image.Brokers.Values
            .Where(broker => broker.IsMigratingZkBroker
                && OffsetOf(broker) < offset
                && !(broker.Fenced && WithoutSession.Contains(broker.Id)))
            .Select(static broker => broker.Id),
    ];
}
