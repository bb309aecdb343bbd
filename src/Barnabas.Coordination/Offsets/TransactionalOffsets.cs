using System.Runtime.InteropServices;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Offsets of open transactions (KIP-98).</summary>
internal sealed class TransactionalOffsets(OffsetStore offsets)
{
    private readonly Dictionary<long, List<Pending>> _byProducer = [];

    // The number of open transactions per partition and per group.
    private readonly Dictionary<(string Group, string Topic, int Partition), int> _partitions = [];
    private readonly Dictionary<string, int> _groups = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    public void Add(Offset recordOffset, long producerId, OffsetCommitKey key, OffsetCommitValue? value, Uuid hint)
    {
        if (value is null)
        {
            return;
        }

        if (!_byProducer.TryGetValue(producerId, out List<Pending>? pending))
        {
            pending = [];
            _byProducer.Add(producerId, pending);
        }

        CommittedOffset? before = offsets.Find(key.Group, key.Topic, key.Partition);
        pending.Add(new Pending(key, CommittedOffset.From(recordOffset, value, hint, before)));
        Track(key, 1);
    }

    /// <summary>
    /// Applies the offsets of a committed transaction, or removes those of an aborted one. Returns the groups that have
    /// offsets now.
    /// </summary>
    public IReadOnlyList<string> End(long producerId, bool committed)
    {
        if (!_byProducer.Remove(producerId, out List<Pending>? pending))
        {
            return [];
        }

        var groups = new List<string>();
        foreach (Pending offset in pending)
        {
            OffsetCommitKey key = offset.Key;
            Track(key, -1);
            CommittedOffset? present = offsets.Find(key.Group, key.Topic, key.Partition);
            // There may be a later plain commit in the log. Compaction preserves the order of records, but not that of
            // markers, so the offsets of the records are compared.
            if (committed && (present is not { } before || offset.Committed.RecordOffset > before.RecordOffset))
            {
                offsets.Put(key.Group, key.Topic, key.Partition, offset.Committed);
                groups.Add(key.Group);
            }
        }

        return groups;
    }

    /// <summary>A tombstone also deletes pending offsets of its key.</summary>
    public void Forget(string groupId, string topic, int partition)
    {
        if (!IsPending(groupId, topic, partition))
        {
            return;
        }

        foreach (List<Pending> pending in _byProducer.Values)
        {
            for (int i = pending.Count - 1; i >= 0; i--)
            {
                OffsetCommitKey key = pending[i].Key;
                if (key.Group == groupId && key.Topic == topic && key.Partition == partition)
                {
                    pending.RemoveAt(i);
                    Track(key, -1);
                }
            }
        }
    }

    /// <summary>True if an open transaction may change the offset.</summary>
    public bool IsPending(string groupId, string topic, int partition) =>
        Count > 0 && _partitions.ContainsKey((groupId, topic, partition));

    public bool HasPending(string groupId) => _groups.ContainsKey(groupId);

    public List<PendingOffset> Of(string groupId) => !HasPending(groupId) ? [] :
    [
        .. _byProducer
            .SelectMany(producer => producer.Value
                .Where(pending => pending.Key.Group == groupId)
                .Select(pending => new PendingOffset(new(pending.Key.Topic, pending.Key.Partition), producer.Key)))
            .Distinct(),
    ];

    public IEnumerable<(string Group, string Topic, int Partition, CommittedOffset Committed)> All() => _byProducer
        .SelectMany(static producer => producer.Value)
        .Select(static pending => (pending.Key.Group, pending.Key.Topic, pending.Key.Partition, pending.Committed));

    /// <summary>The partitions for which there is no committed offset, but one of an open transaction.</summary>
    public IEnumerable<(string Group, string Topic, int Partition, Uuid TopicId)> OnlyPending() => _byProducer.Values
        .SelectMany(static pending => pending)
        .Select(
            static pending => (pending.Key.Group, pending.Key.Topic, pending.Key.Partition, pending.Committed.TopicId))
        .Where(item => offsets.Find(item.Group, item.Topic, item.Partition) is null)
        .Distinct();

    private void Track(OffsetCommitKey key, int by)
    {
        Count += by;
        Add(_partitions, (key.Group, key.Topic, key.Partition), by);
        Add(_groups, key.Group, by);
    }

    private static void Add<TKey>(Dictionary<TKey, int> counts, TKey key, int by)
        where TKey : notnull
    {
        ref int count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, key, out _);
        count += by;
        if (count == 0)
        {
            counts.Remove(key);
        }
    }

    private readonly record struct Pending(OffsetCommitKey Key, CommittedOffset Committed);
}
