using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>The partitions of a topic on this broker, by number.</summary>
public sealed class LocalTopic(string name, Uuid id)
{
    private volatile Partition?[] _partitions = [];
    private TopicCounters? _counters;

    public string Name { get; } = name;

    /// <summary>The name as it is encoded in requests.</summary>
    public ReadOnlyMemory<byte> NameUtf8 { get; } = Encoding.UTF8.GetBytes(name);

    public Uuid Id { get; } = id;

    /// <summary>An exclusive upper bound of the local partition numbers. It can exceed the topic's count.</summary>
    public int PartitionCount => _partitions.Length;

    /// <summary>Created with the first traffic, because most topics have none.</summary>
    public TopicCounters Counters =>
        Volatile.Read(ref _counters) ?? Interlocked.CompareExchange(ref _counters, new(), null) ?? _counters!;

    /// <summary>Null if the topic has had no traffic since the start.</summary>
    public TopicCounters? CountersIfAny => Volatile.Read(ref _counters);

    /// <summary>The partition; null if it does not exist, or if this broker has no replica of it.</summary>
    public Partition? Find(int partition)
    {
        Partition?[] partitions = _partitions;
        return (uint)partition < (uint)partitions.Length ? partitions[partition] : null;
    }

    /// <summary>Only from the mailbox that applies metadata.</summary>
    internal void Put(Partition partition)
    {
        int number = partition.Id.Partition;
        partition.Topic = this;
        Partition?[] old = _partitions;
        if (number < old.Length)
        {
            Volatile.Write(ref old[number], partition);
            return;
        }

        // Grows by at least half, because partitions are added one at a time.
        Partition?[] grown = new Partition?[Math.Max(number + 1, old.Length + (old.Length / 2))];
        old.CopyTo(grown, 0);
        grown[number] = partition;
        _partitions = grown;
    }

    /// <summary>Only from the mailbox that applies metadata.</summary>
    internal void Clear(int number)
    {
        if (number < _partitions.Length)
        {
            Volatile.Write(ref _partitions[number], null);
        }
    }
}
