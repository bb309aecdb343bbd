using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ControllerBench;

/// <summary>Fills a cluster and measures what happens to it, one event after the other.</summary>
internal sealed class Scenarios(int brokers, int topics, int perTopic)
{
    private const int Repetitions = 500;
    private const int Lost = 0;
    private const int Leaving = 1;

    private readonly SimulatedCluster _cluster = new();

    /// <summary>The memory of one image of the filled cluster.</summary>
    public long ImageBytes { get; private set; }

    public List<Cost> Run()
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        Fill();
        ImageBytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        List<Cost> costs =
        [
            _cluster.Measure("a heartbeat", Repetitions, i => Heartbeat(i % brokers)),
            _cluster.Measure("one ISR changes", Repetitions, ChangeOneIsr),
            _cluster.Measure("the controller fails over", 20, _ => _cluster.Activate()),
            _cluster.Measure("a broker fails", 1, _ => _cluster.Run(
                new LostBrokerCommand(_cluster.Heartbeat(Lost), isGone: true))),
            _cluster.Measure("it registers and is unfenced", 1, _ =>
            {
                _cluster.Register(Lost);
                Heartbeat(Lost);
            }),
        ];
        List<AlterPartitionRequest> expansions = Expansions();
        costs.AddRange(
            _cluster.Measure("it joins all ISRs", 1, _ => expansions.ForEach(AlterPartitions)),
            _cluster.Measure("it gets its leaderships back", 1, _ => _cluster.Pass(TimeSpan.FromMinutes(6))));
        Require(Partitions().All(static partition => partition.State is { HasPreferredLeader: true, Isr.Length: 3 }));
        costs.AddRange(
            _cluster.Measure("a broker shuts down and returns", 1, _ => ShutDown()),
            MeasureSnapshot(),
            _cluster.Measure("a topic is created", Repetitions, i => Create([$"later.{i}"])));
        return costs;
    }

    private static void Require(bool holds)
    {
        if (!holds)
        {
            throw new InvalidOperationException("The cluster is not in the expected state.");
        }
    }

    private static string NameOf(int topic) => $"team{topic % 50}.events.{topic}";

    private void Fill()
    {
        for (int broker = 0; broker < brokers; broker++)
        {
            _cluster.Register(broker);
            Heartbeat(broker);
        }

        foreach (string[] names in Enumerable.Range(0, topics).Select(NameOf).Chunk(5_000 / perTopic))
        {
            Create(names);
            _cluster.Replay();
        }
    }

    private void Heartbeat(int broker) =>
        Require(!_cluster.Run(new BrokerHeartbeatCommand(_cluster.Heartbeat(broker))).Response.IsFenced);

    private void Create(string[] names)
    {
        CreateTopicsRequest request = new();
        foreach (string name in names)
        {
            request.Topics.Add(new() { Name = name, NumPartitions = perTopic, ReplicationFactor = 3 });
        }

        Require(_cluster.Run(new CreateTopicsCommand(request)).Response.Topics.TrueForAll(
            static topic => topic.ErrorCode == 0));
    }

    /// <summary>The last replica of a partition leaves the ISR, and the next call lets it join again.</summary>
    private void ChangeOneIsr(int repetition)
    {
        Require(_cluster.Image.Topics.TryGet(NameOf(repetition / 2 * 7919 % topics), out TopicImage? topic));
        Require(topic!.TryGetPartition(0, out PartitionImage? state));
        AlterPartitionRequest request = RequestOf(state!.Leader);
        request.Topics.Add(Proposal(topic, 0, state, state.Replicas.Take(repetition % 2 == 0 ? 2 : 3)));
        AlterPartitions(request);
    }

    /// <summary>One request of each leader, for all its partitions that lack a replica.</summary>
    private List<AlterPartitionRequest> Expansions() =>
    [
        .. Partitions().Where(static partition => partition.State.Isr.Length < 3)
        .GroupBy(static partition => partition.State.Leader).Select(
            led =>
            {
                AlterPartitionRequest request = RequestOf(led.Key);
                request.Topics.AddRange(
                    led.Select(entry => Proposal(entry.Topic, entry.Number, entry.State, entry.State.Replicas)));
                return request;
            }),
    ];

    private AlterPartitionRequest RequestOf(BrokerId leader) =>
        new() { BrokerId = leader.Value, BrokerEpoch = _cluster.EpochOf(leader) };

    private AlterPartitionRequest.TopicData Proposal(
        TopicImage topic, int number, PartitionImage state, IEnumerable<BrokerId> isr)
    {
        AlterPartitionRequest.PartitionData partition = new()
        {
            PartitionIndex = number,
            LeaderEpoch = state.LeaderEpoch.Value,
            PartitionEpoch = state.PartitionEpoch,
        };
        foreach (BrokerId broker in isr)
        {
            partition.NewIsrWithEpochs.Add(new() { BrokerId = broker.Value, BrokerEpoch = _cluster.EpochOf(broker) });
        }

        return new() { TopicId = topic.Id, Partitions = [partition] };
    }

    private void AlterPartitions(AlterPartitionRequest request) =>
        Require(_cluster.Run(new AlterPartitionCommand(request)).Response.Topics.TrueForAll(
            static topic => topic.Partitions[0].ErrorCode == 0));

    /// <summary>It may stop when all others have reported that they know the new leaders.</summary>
    private void ShutDown()
    {
        _cluster.Run(new BrokerHeartbeatCommand(_cluster.Heartbeat(Leaving, wantShutDown: true)));
        foreach (int broker in Enumerable.Range(0, brokers).Where(static broker => broker != Leaving))
        {
            Heartbeat(broker);
        }

        Require(_cluster.Run(new BrokerHeartbeatCommand(_cluster.Heartbeat(Leaving, wantShutDown: true)))
            .Response.ShouldShutDown);
        _cluster.Run(new LostBrokerCommand(_cluster.Heartbeat(Leaving), isGone: true));
        _cluster.Register(Leaving);
        Heartbeat(Leaving);
    }

    private Cost MeasureSnapshot()
    {
        _cluster.Replay();
        double bytes = 0;
        double writing = SimulatedCluster.CpuMs(() => bytes = ImageRecords.Of(_cluster.Image)
            .Sum(static record => (long)MetadataRecordCodec.ToBytes(record).Length));
        List<byte[]> records = [.. ImageRecords.Of(_cluster.Image).Select(MetadataRecordCodec.ToBytes)];
        double loading = SimulatedCluster.CpuMs(() =>
        {
            MetadataDelta delta = new(MetadataImage.Empty);
            records.ForEach(record => delta.Replay(SimulatedCluster.Decode(record), offset: 0));
            Require(delta.Apply(0, 0, 0).Topics.PartitionCount == topics * perTopic);
        });
        return new Cost("a snapshot is written, and loaded", writing, loading, records.Count, bytes);
    }

    private IEnumerable<(TopicImage Topic, int Number, PartitionImage State)> Partitions()
    {
        foreach (TopicImage topic in _cluster.Image.Topics.All)
        {
            for (int number = 0; topic.TryGetPartition(number, out PartitionImage? state); number++)
            {
                yield return (topic, number, state);
            }
        }
    }
}
