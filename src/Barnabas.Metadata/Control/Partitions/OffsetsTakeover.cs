using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// Whether a group coordinator may be replaced for its silence or a hanging disk, where Apache Kafka waits for it. The
/// offsets of a deleted topic must be removed, or a reader can take them for those of the next topic with that name. A
/// coordinator that is replaced just then cannot do that any more, and not every broker does it in its place.
/// </summary>
public static class OffsetsTakeover
{
    /// <summary>
    /// Listed in the registration of a broker that stores topic ids or hints with offsets, and removes or ignores those
    /// of deleted topics when it takes over. Its level is always 0.
    /// </summary>
    public const string FeatureName = "barnabas.offsets.takeover";

    private const string OffsetsTopic = "__consumer_offsets";

    /// <summary>The leaders of <c>__consumer_offsets</c>, with repetitions.</summary>
    public static IEnumerable<BrokerId> Coordinators(MetadataImage image) =>
        Partitions(image).Where(static partition => partition.HasLeader).Select(static partition => partition.Leader);

    /// <summary>True if the broker leads such a partition with a running replica that lacks the feature.</summary>
    /// <param name="hasFeature">Null if the registrations in the image list it.</param>
    public static bool MustStay(MetadataImage image, BrokerId broker, Func<BrokerId, bool>? hasFeature = null) =>
        Partitions(image).Any(partition =>
            partition.Leader == broker && LacksFeature(image, partition.Replicas.Remove(broker), hasFeature));

    /// <summary>True if the broker leads this partition, and is to keep it while it is silent.</summary>
    internal static bool MustWait(MetadataImage image, BrokerId broker, TopicIdPartition id) =>
        image.Topics.TryGet(OffsetsTopic, out TopicImage? topic)
        && topic.Id == id.TopicId
        && topic.TryGetPartition(id.Partition, out PartitionImage? partition)
        && partition.Leader == broker
        && LacksFeature(image, partition.Replicas, hasFeature: null);

    /// <summary>Also those out of sync, since one can take over with the change that lets it join.</summary>
    private static bool LacksFeature(
        MetadataImage image, IEnumerable<BrokerId> replicas, Func<BrokerId, bool>? hasFeature) =>
        replicas.Any(replica => image.TryGetBroker(replica, out BrokerRegistration? registration)
            && !registration.Fenced
            && !(hasFeature?.Invoke(replica) ?? registration.Features.ContainsKey(FeatureName)));

    private static IEnumerable<PartitionImage> Partitions(MetadataImage image)
    {
        image.Topics.TryGet(OffsetsTopic, out TopicImage? topic);
        for (int number = 0; number < topic?.PartitionLimit; number++)
        {
            if (topic.TryGetPartition(number, out PartitionImage? partition))
            {
                yield return partition;
            }
        }
    }
}
