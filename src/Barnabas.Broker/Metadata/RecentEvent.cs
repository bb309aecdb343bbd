using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Something that has happened to brokers, partitions or a group, for <c>barnabas why</c>.</summary>
/// <param name="Kind">One of the constants of this type.</param>
/// <param name="Text">What happened, a colon, and why. It names no topic or group, because ACLs may hide them.</param>
internal sealed record RecentEvent(string Kind, string Text)
{
    public const string OfLeader = "leader";
    public const string OfIsr = "isr";
    public const string OfReassignment = "reassignment";
    public const string OfBroker = "broker";
    public const string OfController = "controller";
    public const string OfDisk = "disk";
    public const string OfRebalance = "rebalance";

    /// <summary>In Unix milliseconds; set when it is recorded.</summary>
    public long TimeMs { get; init; }

    public BrokerId Broker { get; init; } = BrokerId.None;

    public TopicPartition[] Partitions { get; init; } = [];

    /// <summary>For each of <see cref="Partitions"/>, the range of partition epochs in which it happened.</summary>
    public (int First, int Last)[] Epochs { get; init; } = [];

    public string? Group { get; init; }

    /// <summary>An estimate of the memory that it keeps alive. Topic names are shared with the metadata.</summary>
    public long Bytes => 128 + (2L * (Text.Length + (Group?.Length ?? 0))) + (24L * Partitions.Length);

    /// <returns>Null if it concerns only these topics.</returns>
    public RecentEvent? Without(HashSet<string> topics)
    {
        if (!Array.Exists(Partitions, partition => topics.Contains(partition.Topic)))
        {
            return this;
        }

        RecentEvent rest = this with
        {
            Partitions = Array.FindAll(Partitions, partition => !topics.Contains(partition.Topic)),
            Epochs = [.. Epochs.Where((_, index) => !topics.Contains(Partitions[index].Topic))],
        };
        return rest.Partitions.Length > 0 ? rest : null;
    }
}
