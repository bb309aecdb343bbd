using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// Whether a silent group coordinator may be replaced before its session expires. Offsets of ZooKeeper mode have no
/// topic id, so they must be removed when their topic is deleted. A coordinator that is replaced just then cannot do
/// that any more, and not every broker does it in its place.
/// </summary>
public static class OffsetsTakeover
{
    /// <summary>
    /// Listed in the registration of a broker that stores topic hints with offsets, and removes those of deleted topics
    /// when it takes over. Its level is always 0.
    /// </summary>
    public const string FeatureName = "barnabas.offsets.takeover";

    private const string OffsetsTopic = "__consumer_offsets";

    /// <summary>True if the broker leads this partition, and is to keep it while it is silent.</summary>
    internal static bool MustWait(ControllerStep step, BrokerId broker, TopicIdPartition id) =>
        (step.Options.UsesZooKeeper || step.Image.Migration.State != ZkMigrationState.None)
        && step.Image.Topics.TryGet(OffsetsTopic, out TopicImage? topic)
        && topic.Id == id.TopicId
        && topic.TryGetPartition(id.Partition, out PartitionImage? partition)
        && partition.Leader == broker
        && partition.Isr.Any(replica =>
            step.Image.TryGetBroker(replica, out BrokerRegistration? registration)
            && !registration.Features.ContainsKey(FeatureName));
}
