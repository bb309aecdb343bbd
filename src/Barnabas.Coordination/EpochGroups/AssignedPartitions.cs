using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>An immutable, sorted set of assigned partitions.</summary>
internal sealed class AssignedPartitions
{
    private readonly AssignedPartition[] _sorted;

    private AssignedPartitions(AssignedPartition[] sorted)
    {
        _sorted = sorted;
    }

    public static AssignedPartitions None { get; } = new([]);

    public int Count => _sorted.Length;

    public ReadOnlySpan<AssignedPartition> Items => _sorted;

    /// <summary>If a partition occurs twice, the first one counts.</summary>
    public static AssignedPartitions Of(List<AssignedPartition> partitions)
    {
        var sorted = new List<AssignedPartition>(partitions.Count);
        foreach (AssignedPartition partition in partitions.OrderBy(static partition => partition.Id))
        {
            if (sorted.Count == 0 || sorted[^1].Id != partition.Id)
            {
                sorted.Add(partition);
            }
        }

        return OfSorted([.. sorted]);
    }

    /// <summary>From a list of topics in a request or record; the epochs are 0.</summary>
    public static AssignedPartitions Of<TTopic>(List<TTopic> topics, Func<TTopic, (Uuid, List<int>)> read)
    {
        var partitions = new List<AssignedPartition>();
        foreach (TTopic topic in topics)
        {
            (Uuid topicId, List<int> numbers) = read(topic);
            foreach (int partition in numbers)
            {
                partitions.Add(new AssignedPartition(new TopicIdPartition(topicId, partition), 0));
            }
        }

        return Of(partitions);
    }

    /// <summary>The array must be sorted and without duplicates; it is not copied.</summary>
    public static AssignedPartitions OfSorted(AssignedPartition[] sorted) =>
        sorted.Length == 0 ? None : new AssignedPartitions(sorted);

    public bool Contains(TopicIdPartition id) => TryFind(id, out _);

    public bool TryFind(TopicIdPartition id, out AssignedPartition found)
    {
        int low = 0;
        int high = _sorted.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = _sorted[middle].Id.CompareTo(id);
            if (order == 0)
            {
                found = _sorted[middle];
                return true;
            }

            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        found = default;
        return false;
    }

    /// <summary>Returns this instance if all partitions pass.</summary>
    public AssignedPartitions Where(Func<AssignedPartition, bool> passes)
    {
        List<AssignedPartition>? kept = null;
        for (int i = 0; i < _sorted.Length; i++)
        {
            bool passed = passes(_sorted[i]);
            if (!passed && kept is null)
            {
                kept = new List<AssignedPartition>(_sorted.Length);
                kept.AddRange(_sorted.AsSpan(0, i));
            }
            else if (passed)
            {
                kept?.Add(_sorted[i]);
            }
        }

        return kept is null ? this : OfSorted([.. kept]);
    }

    public AssignedPartitions InEpoch(int epoch) =>
        OfSorted(Array.ConvertAll(_sorted, partition => partition with { Epoch = epoch }));

    /// <summary>If both contain a partition, the epoch of this set counts.</summary>
    public AssignedPartitions Union(AssignedPartitions other)
    {
        if (other.Count == 0 || Count == 0)
        {
            return Count == 0 ? other : this;
        }

        var both = new List<AssignedPartition>(Count + other.Count);
        both.AddRange(_sorted);
        both.AddRange(other._sorted);
        return Of(both);
    }

    /// <summary>The partitions by topic, both in ascending order.</summary>
    public List<(Uuid Topic, List<int> Partitions)> ByTopic()
    {
        var topics = new List<(Uuid Topic, List<int> Partitions)>();
        foreach (AssignedPartition partition in _sorted)
        {
            if (topics.Count == 0 || topics[^1].Topic != partition.Id.TopicId)
            {
                topics.Add((partition.Id.TopicId, []));
            }

            topics[^1].Partitions.Add(partition.Id.Partition);
        }

        return topics;
    }

    /// <summary>Ignores the epochs.</summary>
    public bool HasSamePartitions(AssignedPartitions other)
    {
        bool isSame = Count == other.Count;
        for (int i = 0; i < _sorted.Length && isSame; i++)
        {
            isSame = _sorted[i].Id == other._sorted[i].Id;
        }

        return isSame;
    }

    /// <summary>Compares partitions and epochs.</summary>
    public bool Is(AssignedPartitions other) =>
        ReferenceEquals(this, other) || _sorted.AsSpan().SequenceEqual(other._sorted);
}
