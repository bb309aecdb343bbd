using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A client of a cluster: it finds leaders and coordinators through any broker, and refreshes them when they have
/// changed. Only from its reactor.
/// </summary>
internal sealed class ClusterClient
{
    private const short MetadataVersion = 12;

    // Longer than every timeout in a request of these tests.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(6);

    private readonly Dictionary<int, SimulatedClient> _brokers = [];
    private readonly Dictionary<string, MetadataResponse.MetadataResponseTopic> _topics = [];
    private readonly Dictionary<(Uuid Topic, int Partition), int> _epochs = [];
    private readonly Dictionary<(CoordinatorType Type, string Key), int> _coordinators = [];
    private readonly SimulatedRandom _random;
    private readonly IReactor _reactor;
    private readonly SimulatedCluster _cluster;

    public ClusterClient(
        IReactor reactor, SimulatedCluster cluster, string name, SimulatedRandom random, Findings findings)
    {
        _reactor = reactor;
        _random = random;
        _cluster = cluster;
        foreach (SimulatedBroker broker in cluster.Brokers)
        {
            _brokers.Add(broker.Id, new SimulatedClient(reactor, broker.Address, name, findings));
        }
    }

    /// <summary>Any broker, for requests that every broker can answer.</summary>
    public SimulatedClient Any => _brokers.Values.ElementAt(_random.Next(_brokers.Count));

    /// <summary>
    /// For administrative requests. In ZooKeeper mode brokers do not forward them, so it is mostly the controller.
    /// </summary>
    public SimulatedClient Controller =>
        UsesZooKeeper && _cluster.Controller is { } controller && !_random.OneIn(6) ? _brokers[controller.Id] : Any;

    /// <summary>The cluster then has the versions of Kafka 3.9, and the older protocol of transactions.</summary>
    public bool UsesZooKeeper => _cluster.Ensemble is not null;

    /// <summary>The brokers refuse a write for a transaction that has ended.</summary>
    public bool IsVerified => _cluster.VerifiesPartitions;

    public short ProduceVersion => (short)(UsesZooKeeper ? 11 : 12);

    public SimulatedClient Broker(BrokerId id) => _brokers[id.Value];

    public int IdOf(SimulatedClient broker) => _brokers.First(pair => pair.Value == broker).Key;

    /// <summary>Returns the leader of a partition, or null after a metadata refresh was started.</summary>
    public SimulatedClient? Leader(string topic, int partition) => Leader(topic, partition, out _);

    /// <param name="topic">The topic of the partition.</param>
    /// <param name="partition">Its number.</param>
    /// <param name="epoch">
    /// The leader epoch; a broker that knows a later one refuses the request (KIP-320).
    /// </param>
    public SimulatedClient? Leader(string topic, int partition, out int epoch)
    {
        epoch = -1;
        if (_topics.GetValueOrDefault(topic)?.Partitions.Find(
            responsePartition => responsePartition.PartitionIndex == partition)
            is { LeaderId: >= 0 } found)
        {
            epoch = found.LeaderEpoch;
            return _brokers[found.LeaderId];
        }

        MetadataRequest request = new() { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false };
        Ask<MetadataResponse>(Any, request, MetadataVersion, answer =>
        {
            if (answer?.Topics is [{ ErrorCode: 0 } known] && IsCurrent(known))
            {
                _topics[topic] = known;
            }
        });
        return null;
    }

    /// <summary>
    /// False if a partition has an older leader epoch than one seen before: a disconnected broker still returns the
    /// previous leader, which lacks the last sequences of a producer (KIP-320).
    /// </summary>
    private bool IsCurrent(MetadataResponse.MetadataResponseTopic topic)
    {
        foreach (MetadataResponse.MetadataResponsePartition partition in topic.Partitions)
        {
            (Uuid, int) key = (topic.TopicId, partition.PartitionIndex);
            if (partition.LeaderEpoch < _epochs.GetValueOrDefault(key))
            {
                return false;
            }

            _epochs[key] = partition.LeaderEpoch;
        }

        return true;
    }

    /// <summary>Returns the coordinator, or null after the search for it was started.</summary>
    public SimulatedClient? Coordinator(CoordinatorType type, string key) => Coordinator(type, key, out _);

    /// <param name="type">Of a group or of a transaction.</param>
    /// <param name="key">The group or the transactional id.</param>
    /// <param name="id">The broker.</param>
    public SimulatedClient? Coordinator(CoordinatorType type, string key, out int id)
    {
        if (_coordinators.TryGetValue((type, key), out id))
        {
            return _brokers[id];
        }

        FindCoordinatorRequest request = new() { KeyType = (sbyte)type, CoordinatorKeys = [key] };
        Ask<FindCoordinatorResponse>(Any, request, 4, answer =>
        {
            if (answer?.Coordinators is [{ ErrorCode: 0 } found])
            {
                _coordinators[(type, key)] = found.NodeId;
            }
        });
        return null;
    }

    /// <summary>Called when the cached leaders and coordinators are wrong or outdated.</summary>
    public void Forget()
    {
        _topics.Clear();
        _coordinators.Clear();
    }

    /// <summary>
    /// Sends a request. <paramref name="then"/> runs once: with the response, or with null after the timeout, because a
    /// machine without power does not close its connections.
    /// </summary>
    public void Ask<TResponse>(SimulatedClient broker, IApiMessage request, short version, Action<TResponse?> then)
        where TResponse : class, IMessage<TResponse>, new()
    {
        Pause patience = new(broker.Disconnect);
        _reactor.Arm(patience, AnswerWithin);
        broker.Send<TResponse>(request, version, answer =>
        {
            _reactor.Disarm(patience);
            then(answer);
        });
    }

    public void Later(int leastMs, int mostMs, Action action) => _reactor.Arm(
        new Pause(action),
        _random.Between(TimeSpan.FromMilliseconds(leastMs), TimeSpan.FromMilliseconds(mostMs)));
}
