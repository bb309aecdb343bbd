using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Checks that records of a partition are not acknowledged with acks=all while fewer replicas are in sync than
/// <c>min.insync.replicas</c> asks for, which changes during the run (I-09).
/// </summary>
internal sealed class InSyncWatch(
    SimulatedWorld world, SimulatedCluster cluster, ClusterPlan plan, string topic, int partition, Findings findings)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Every leader has applied its metadata after this time.</summary>
    private static readonly TimeSpan AppliesWithin = TimeSpan.FromSeconds(1);

    private MonotonicTime? _lacksSince;

    public MonotonicTime Now => world.Now;

    public void Look()
    {
        bool lacks = cluster.Brokers.Where(static broker => broker.Node.IsRunning).All(broker => Lacks(broker.Image));
        _lacksSince = lacks ? _lacksSince ?? world.Now : null;
        world.After(Interval, Look);
    }

    public void OnAcknowledged(long offset, MonotonicTime sentAt)
    {
        if (_lacksSince is { } since && since + AppliesWithin < sentAt)
        {
            // The leader may be the first to know that another replica is in sync.
            world.After(AppliesWithin, () => findings.Require(
                _lacksSince != since, $"{topic}-{partition}: {offset} was acknowledged with too few in sync (I-09)"));
        }
    }

    private bool Lacks(MetadataImage image)
    {
        string? configured = image.ConfigsOf(ConfigResource.Topic(topic)).GetValueOrDefault("min.insync.replicas");
        int least = configured is null ? plan.MinInSync : int.Parse(configured);
        return image.Topics.TryGet(topic, out TopicImage? found)
            && found.TryGetPartition(partition, out PartitionImage? state)
            && state.Isr.Length < Math.Min(least, state.Replicas.Length);
    }
}
