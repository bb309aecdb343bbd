using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A record that a task writes to the topic of a sink, a repartition topic or a changelog.</summary>
internal readonly record struct OutputRecord(
    string Topic, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value, long TimestampMs)
{
    public IReadOnlyList<RecordHeader> Headers { get; init; } = [];

    /// <summary>
    /// The partition. If null, <see cref="ChoosePartition"/> chooses it, or else the default partitioner, which hashes
    /// the key.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>
    /// Called with the number of partitions; returns the partition, or null to use the default partitioner.
    /// </summary>
    public Func<int, int?>? ChoosePartition { get; init; }

    /// <summary>
    /// Called with the number of partitions; returns the partitions if there is not exactly one, or null to use
    /// <see cref="ChoosePartition"/>. Set only together with that.
    /// </summary>
    public Func<int, IReadOnlyCollection<int>?>? ChooseSeveral { get; init; }

    /// <summary>
    /// Whether the record must be written although its task fails: the dead letter of the fatal error.
    /// </summary>
    public bool OutlivesTask { get; init; }

    /// <summary>The sink that writes the record; null for a changelog.</summary>
    public RecordSender? Sender { get; init; }

    /// <summary>Returns a copy with a key and value of its own, which can be kept.</summary>
    public OutputRecord Kept() => this with
    {
        Key = Key?.ToArray().AsMemoryOrNull(),
        Value = Value?.ToArray().AsMemoryOrNull(),
    };
}
