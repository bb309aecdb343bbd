using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Implements <see cref="IPartitionLeaders"/> with one metadata snapshot and the current connections.
/// </summary>
internal sealed class ProducerLeaders(
    ClusterSnapshot cluster, BrokerConnections connections, Action<Task> connectionOpened, MonotonicTime now)
    : IPartitionLeaders
{
    private HashSet<string>? _unknown;

    /// <summary>The topics of partitions whose leader was looked up but that are not in the metadata.</summary>
    public IReadOnlyCollection<string> UnknownTopics => _unknown ?? [];

    /// <summary>When the first of the brokers that were not ready because of a quota accepts requests again.</summary>
    public MonotonicTime ThrottledUntil { get; private set; } = MonotonicTime.Never;

    public int LeaderOf(TopicPartition partition, LeaderHint? hint)
    {
        if (cluster.Partition(partition) is not { Leader: var leader, LeaderEpoch: var epoch })
        {
            (_unknown ??= []).Add(partition.Topic);
            return -1;
        }

        if (hint is not null && hint.Epoch > epoch && hint.IsValid(now))
        {
            leader = hint.Leader;
        }

        return leader >= 0 && cluster.Brokers.ContainsKey(leader) ? leader : -1;
    }

    public bool IsReady(int brokerId)
    {
        if (Connection(brokerId)?.ThrottledUntil is not { } until)
        {
            return false;
        }

        // Batches stay in the accumulator meanwhile: they fill up, and one that expires was certainly not written.
        if (now < until && until < ThrottledUntil)
        {
            ThrottledUntil = until;
        }

        return now >= until;
    }

    public KafkaConnection? Connection(int brokerId) => connections.TryGet(
        brokerId, ConnectionPurpose.Data, cluster.Brokers[brokerId].Address, connectionOpened);
}
