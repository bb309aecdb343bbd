using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// The leader epoch from which a partition continues after its state in ZooKeeper was found to be outdated (I-78). It
/// is above all epochs that the lost states may have given to replicas and clients, and no ordinary election gets
/// there. So it also tells a replica that the state was decided with knowledge of the loss.
/// </summary>
public static class RecoveryEpochs
{
    private const int Step = 100_000;

    /// <summary>The first one after the last epoch of a log.</summary>
    public static LeaderEpoch After(LeaderEpoch last) =>
        new((int)Math.Min(((Math.Max(last.Value, 0) / Step) + 1L) * Step, int.MaxValue));

    /// <summary>The last one that is not above an epoch; null if there is none.</summary>
    public static LeaderEpoch? UpTo(LeaderEpoch epoch) => epoch.Value < Step ? null : new(epoch.Value / Step * Step);

    public static bool Contains(LeaderEpoch epoch) => epoch.Value > 0 && epoch.Value % Step == 0;

    /// <summary>
    /// The first leader epoch for a log that begins without a comparison: that of an added partition, or after an
    /// unclean election. A broker that the tree has forgotten may have other records of the partition under the lower
    /// epochs, and would keep them as a follower. It is 0 if nothing shows a restore.
    /// </summary>
    public static LeaderEpoch Unused(IEnumerable<TopicImage> topics, bool mayBeRestored = false)
    {
        int highest = mayBeRestored ? Step : 0;
        foreach (TopicImage topic in topics)
        {
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                if (topic.TryGetPartition(number, out PartitionImage? partition))
                {
                    highest = Math.Max(highest, partition.LeaderEpoch.Value);
                }
            }
        }

        return new(UpTo(new LeaderEpoch(highest))?.Value + 1 ?? 0);
    }

    /// <summary>
    /// True for the first state of a partition that was added to a restored tree, and may have records already. A
    /// replica with a log refuses it, which leads to one of these epochs.
    /// </summary>
    public static bool HasUnknownHistory(PartitionImage state) => state is { Isr.IsEmpty: true, LeaderEpoch.Value: 0 };

    /// <summary>True from such an epoch until the first election, also if a reassignment has raised it.</summary>
    internal static bool HasHadNoLeader(PartitionImage state) =>
        state.Isr.IsEmpty
        && (Contains(state.LeaderEpoch) || (UpTo(state.LeaderEpoch) is not null && state.LastInSync.IsEmpty));

    /// <summary>True if the logs are to be compared because the tree has lost the partition's state.</summary>
    public static bool AwaitsComparison(PartitionImage state) =>
        HasUnknownHistory(state) || (state.Isr.IsEmpty && Contains(state.LeaderEpoch));
}
