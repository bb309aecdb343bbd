using System.Buffers.Binary;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The replicas that were in sync when this broker last ended, and whose logs may have lost records since: it was
/// killed, or its disk is from an earlier time. Apache Kafka's controller elects them without asking, and the others
/// would then truncate. So such a replica leads only after it has asked the others for committed records beyond its end
/// (I-77). On the metadata mailbox.
/// </summary>
/// <param name="fetch">Sends a request to a broker; the callback gets null if there was no response.</param>
internal sealed class UnprovenReplicas(BrokerId self, Action<BrokerId, FetchRequest, Action<FetchResponse?>> fetch)
{
    /// <summary>The position of the leader epoch in a batch.</summary>
    private const int BatchEpochPosition = 12;

    private const int PartitionBytesMax = 1 << 20;

    private readonly Dictionary<TopicPartition, Doubt> _doubts = [];
    private readonly HashSet<BrokerId> _inFlight = [];

    /// <summary>Called when answers have arrived.</summary>
    public Action? Answered { get; set; }

    public IReadOnlyCollection<TopicPartition> All => _doubts.Keys;

    /// <param name="before">The state in the tree before this process registered.</param>
    public void Add(TopicPartition id, PartitionImage before) => _doubts[id] = new Doubt(before);

    public void Remove(TopicPartition id) => _doubts.Remove(id);

    /// <summary>Judges a replica in a state, and forgets the doubt once it is settled.</summary>
    /// <param name="acceptsLoss">An unclean election has happened, or the topic allows them.</param>
    public ReplicaStanding Judge(Partition partition, PartitionImage state, bool acceptsLoss)
    {
        if (!_doubts.TryGetValue(partition.Id, out Doubt? doubt))
        {
            return ReplicaStanding.Trusted;
        }

        bool isNeeded = state.Isr.Contains(self) && !partition.Follower.HasCaughtUp;
        if (isNeeded && doubt.Ahead is not null)
        {
            return ReplicaStanding.Behind;
        }

        if (!isNeeded || acceptsLoss || doubt.IsConfirmed || !Awaited(partition.Id, state).Any())
        {
            _doubts.Remove(partition.Id);
            return ReplicaStanding.Trusted;
        }

        return state.Leader == self ? ReplicaStanding.Unproven : ReplicaStanding.Trusted;
    }

    /// <summary>The brokers whose answer is missing.</summary>
    public IEnumerable<BrokerId> Awaited(TopicPartition id, PartitionImage state) =>
        state.Replicas.Where(replica => replica != self && !_doubts[id].Answered.Contains(replica));

    /// <summary>The broker that has more than a replica that is <see cref="ReplicaStanding.Behind"/>.</summary>
    public BrokerId AheadOf(TopicPartition id) => _doubts[id].Ahead ?? BrokerId.None;

    /// <summary>Asks a broker about these partitions, unless it has not answered the last request yet.</summary>
    public void SendRequest(BrokerId broker, IEnumerable<Partition> partitions)
    {
        if (!_inFlight.Add(broker))
        {
            return;
        }

        Dictionary<TopicPartition, Partition> requested = partitions.ToDictionary(static partition => partition.Id);
        FetchRequest request = new() { ReplicaId = -1, MaxWaitMs = 0, MaxBytes = 16 * PartitionBytesMax };
        foreach (IGrouping<string, Partition> topic in requested.Values.GroupBy(static partition => partition.Id.Topic))
        {
            request.Topics.Add(new FetchRequest.FetchTopic
            {
                Topic = topic.Key,
                Partitions = [.. topic.Select(static partition => new FetchRequest.FetchPartition
                {
                    Partition = partition.Id.Partition,
                    FetchOffset = partition.Log.LogEndOffset.Value,
                    PartitionMaxBytes = PartitionBytesMax,
                })],
            });
        }

        fetch(broker, request, response => OnResponse(broker, requested, response));
    }

    /// <summary>Null if the response is inconclusive.</summary>
    private static bool? IsAhead(FetchResponse.PartitionData result, Partition own)
    {
        Offset end = own.Log.LogEndOffset;
        return (ErrorCode)result.ErrorCode switch
        {
            ErrorCode.None when result.HighWatermark <= end.Value => false,
            // Records of an earlier epoch than our last were given up by an unclean election.
            ErrorCode.None when result.Records is { Length: >= BatchEpochPosition + sizeof(int) } batch =>
                BinaryPrimitives.ReadInt32BigEndian(batch.Span[BatchEpochPosition..])
                    >= (own.Log.FindLastEpoch()?.Epoch.Value ?? -1),
            // Its log ends before ours does, or begins after that.
            ErrorCode.OffsetOutOfRange => end == Offset.Zero || result.LogStartOffset > end.Value,
            ErrorCode.OffsetNotAvailable or ErrorCode.KafkaStorageError => false,
            _ => null,
        };
    }

    private void OnResponse(BrokerId broker, Dictionary<TopicPartition, Partition> requested, FetchResponse? response)
    {
        _inFlight.Remove(broker);
        bool isNews = false;
        foreach (FetchResponse.FetchableTopicResponse topic in response?.Responses ?? [])
        {
            foreach (FetchResponse.PartitionData result in topic.Partitions)
            {
                TopicPartition id = new(topic.Topic, result.PartitionIndex);
                if (requested.TryGetValue(id, out Partition? own)
                    && _doubts.TryGetValue(id, out Doubt? doubt)
                    && IsAhead(result, own) is { } isAhead)
                {
                    isNews = true;
                    doubt.Answered.Add(broker);
                    doubt.Ahead ??= isAhead ? broker : null;
                    // A replica that was in sync with this one has everything that was committed.
                    doubt.IsConfirmed |= doubt.Before.Isr.Contains(broker) && result.HighWatermark > 0;
                }
            }
        }

        if (isNews)
        {
            Answered?.Invoke();
        }
    }

    private sealed class Doubt(PartitionImage before)
    {
        public PartitionImage Before => before;

        public HashSet<BrokerId> Answered { get; } = [];

        public BrokerId? Ahead { get; set; }

        public bool IsConfirmed { get; set; }
    }
}
