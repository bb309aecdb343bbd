using System.Diagnostics.CodeAnalysis;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The changes of one topic.</summary>
public sealed class TopicDelta
{
    private readonly SortedDictionary<int, PartitionImage> _changed = [];
    private SortedSet<int>? _uncleanlyElected;

    internal TopicDelta(TopicImage before, bool isNew)
    {
        Before = before;
        IsNew = isNew;
    }

    public string Name => Before.Name;

    public Uuid Id => Before.Id;

    /// <summary>True if the topic did not exist in the image before.</summary>
    public bool IsNew { get; }

    /// <summary>The topic before the changes; without partitions if it is new.</summary>
    public TopicImage Before { get; }

    /// <summary>New and changed partitions after the delta, ordered by number.</summary>
    public IReadOnlyDictionary<int, PartitionImage> ChangedPartitions => _changed;

    /// <summary>
    /// Partitions of which a replica became the leader that was neither in sync nor eligible: committed records may be
    /// lost. Not known of changes that arrived as a snapshot.
    /// </summary>
    public IReadOnlyCollection<int> UncleanlyElected => _uncleanlyElected ?? (IReadOnlyCollection<int>)[];

    internal bool TryGetPartition(int partition, [NotNullWhen(true)] out PartitionImage? image) =>
        _changed.TryGetValue(partition, out image) || Before.TryGetPartition(partition, out image);

    internal void Replay(PartitionRecord record)
    {
        // Limits the array that a single corrupt record can cause to be allocated.
        Fault.If(
            record.PartitionId is < 0 or > MetadataDelta.PartitionsPerTopicMax,
            $"Partition {record.PartitionId} of topic {Name} is out of range.");
        Fault.If(
            TryGetPartition(record.PartitionId, out _),
            $"Partition {record.PartitionId} of topic {Name} already exists.");
        Put(record.PartitionId, PartitionImage.FromRecord(record));
    }

    internal void Replay(PartitionChangeRecord record)
    {
        Fault.If(
            !TryGetPartition(record.PartitionId, out PartitionImage? image),
            $"Partition {record.PartitionId} of topic {Name} cannot be changed, because it does not exist.");
        PartitionImage next = image.With(record);
        if (next is { HasLeader: true, LeaderRecoveryState: LeaderRecoveryState.Recovering }
            && !image.Isr.Contains(next.Leader)
            && !image.Elr.Contains(next.Leader))
        {
            (_uncleanlyElected ??= []).Add(record.PartitionId);
        }

        Put(record.PartitionId, next);
    }

    internal void ClearElr()
    {
        for (int partition = 0; partition < Before.PartitionLimit; partition++)
        {
            if (!_changed.ContainsKey(partition) && Before.TryGetPartition(partition, out PartitionImage? image))
            {
                ClearElr(partition, image);
            }
        }

        foreach ((int partition, PartitionImage image) in _changed.ToArray())
        {
            ClearElr(partition, image);
        }
    }

    /// <summary>Adds the partitions that differ in a later image; false if there are none.</summary>
    internal bool Compare(TopicImage after)
    {
        for (int partition = 0; partition < after.PartitionLimit; partition++)
        {
            if (after.TryGetPartition(partition, out PartitionImage? image)
                && !(Before.TryGetPartition(partition, out PartitionImage? known) && known.Equals(image)))
            {
                _changed[partition] = image;
            }
        }

        return _changed.Count > 0;
    }

    internal TopicImage Apply() => Before.With(_changed);

    // With few brokers, thousands of partitions have equal states, so neighbours share one object.
    internal void Put(int partition, PartitionImage image) =>
        _changed[partition] = TryGetPartition(partition - 1, out PartitionImage? neighbour) && neighbour.Equals(image)
            ? neighbour
            : image;

    private void ClearElr(int partition, PartitionImage image)
    {
        if (!image.Elr.IsEmpty || !image.LastKnownElr.IsEmpty)
        {
            _changed[partition] = image.WithoutElr();
        }
    }
}
