using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The metadata of the cluster at one moment. Immutable; each metadata response produces a new snapshot.
/// </summary>
internal sealed class ClusterSnapshot
{
    /// <summary>
    /// More brokers than any real cluster has. A response that exceeds it is malicious or corrupt [M38], and every
    /// broker in it could cost a connection.
    /// </summary>
    internal const int BrokersMax = 10_000;

    /// <summary>
    /// Brokers that have no later version of Metadata return outdated leader epochs during a reassignment, and then
    /// reject requests that name them.
    /// </summary>
    private const short FirstWithReliableEpochs = 9;

    private readonly Dictionary<int, BrokerInfo> _brokers = [];
    private readonly Dictionary<string, TopicInfo> _topics;

    private ClusterSnapshot(IEnumerable<KeyValuePair<string, TopicInfo>> topics) =>
        _topics = new Dictionary<string, TopicInfo>(topics, StringComparer.Ordinal);

    public static ClusterSnapshot Empty { get; } = new([]);

    public string? ClusterId { get; private init; }

    public int ControllerId { get; private init; } = -1;

    public IReadOnlyDictionary<int, BrokerInfo> Brokers => _brokers;

    public IReadOnlyDictionary<string, TopicInfo> Topics => _topics;

    public PartitionInfo? Partition(TopicPartition partition) =>
        _topics.TryGetValue(partition.Topic, out TopicInfo? topic)
            && (uint)partition.Partition < topic.PartitionArray.Length
            ? topic.PartitionArray[partition.Partition]
            : null;

    /// <summary>
    /// Returns a new snapshot that includes a metadata response. A partition whose leader epoch is lower than the known
    /// one is ignored (KIP-320): the response came from a broker with stale metadata, and using it would make the
    /// client alternate between two leaders.
    /// </summary>
    /// <param name="response">The response.</param>
    /// <param name="isComplete">
    /// False if topics that are not in the response keep their metadata; true if they are deleted or no longer used.
    /// </param>
    /// <param name="version">The version of the response.</param>
    public ClusterSnapshot Merge(MetadataResponse response, bool isComplete = false, short version = short.MaxValue)
    {
        if (response.Brokers.Count > BrokersMax)
        {
            throw new KafkaException(
                ErrorCode.CorruptMessage,
                    $"the metadata contains {response.Brokers.Count} brokers; the limit is {BrokersMax}");
        }

        ClusterSnapshot next = new(isComplete ? [] : _topics)
        {
            ClusterId = response.ClusterId,
            ControllerId = response.ControllerId,
        };
        foreach (MetadataResponse.MetadataResponseBroker broker in response.Brokers)
        {
            next._brokers[broker.NodeId] =
                new BrokerInfo(broker.NodeId, new BrokerAddress(broker.Host, broker.Port), broker.Rack);
        }

        foreach (MetadataResponse.MetadataResponseTopic topic in response.Topics)
        {
            if (topic.Name is { Length: > 0 } name)
            {
                next._topics[name] =
                    Read(topic, name, _topics.GetValueOrDefault(name), version >= FirstWithReliableEpochs);
            }
        }

        return next;
    }

    private static TopicInfo Read(
        MetadataResponse.MetadataResponseTopic topic, string name, TopicInfo? known, bool hasEpochs)
    {
        bool same = known is not null && known.Id == topic.TopicId;
        PartitionInfo?[] partitions = new PartitionInfo?[topic.Partitions.Count];
        foreach (MetadataResponse.MetadataResponsePartition partition in topic.Partitions)
        {
            int index = partition.PartitionIndex;
            if ((uint)index >= partitions.Length || partitions[index] is not null)
            {
                throw new KafkaException(
                    ErrorCode.CorruptMessage,
                        $"the metadata of {name} does not contain exactly partitions 0 to {partitions.Length - 1}");
            }

            PartitionInfo? older = same && index < known!.PartitionArray.Length ? known.PartitionArray[index] : null;
            int epoch = hasEpochs ? partition.LeaderEpoch : -1;
            partitions[index] = older is not null && epoch >= 0 && epoch < older.LeaderEpoch
                ? older
                : new PartitionInfo(
                    index,
                    partition.ErrorCode == (short)ErrorCode.LeaderNotAvailable ? -1 : partition.LeaderId,
                    epoch,
                    partition.ReplicaNodes,
                    partition.IsrNodes,
                    partition.OfflineReplicas);
        }

        return new TopicInfo(name, topic.TopicId, topic.IsInternal, (ErrorCode)topic.ErrorCode, partitions!);
    }
}
