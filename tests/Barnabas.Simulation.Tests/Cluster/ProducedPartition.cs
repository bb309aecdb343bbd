using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A partition whose records all come from one producer. They are read continuously, and at the end from each replica.
/// </summary>
internal sealed class ProducedPartition
{
    private readonly SimulatedCluster _cluster;
    private readonly Findings _findings;
    private readonly DeletedRecords _deleted;
    private readonly RecordDeleter _deleter;
    private readonly InSyncWatch _inSync;
    private readonly Func<string, ClusterClient> _newClient;
    private readonly List<PartitionReader> _readers = [];

    public ProducedPartition(
        SimulatedWorld world,
        SimulatedCluster cluster,
        ClusterPlan plan,
        int number,
        Func<string, ClusterClient> newClient,
        TimeProvider time,
        Findings findings)
    {
        (string topic, _) = ClusterSimulation.Topics[0];
        _cluster = cluster;
        _findings = findings;
        _newClient = newClient;
        _deleted = new DeletedRecords(cluster, plan, topic, number);
        _inSync = new InSyncWatch(world, cluster, plan, topic, number, findings);
        Producer = new ClusterProducer(
            newClient($"producer-{number}"),
            topic,
            number,
            plan.BatchesInFlight,
            _inSync,
            time,
            world.Random.Split(),
            findings);
        _deleter = new RecordDeleter(
            newClient($"deleter-{number}"), Producer, _deleted, world.Random.Split(), findings)
        {
            IsStopped = !plan.DeletesRecords,
        };
        _readers.Add(new PartitionReader(
            newClient($"reader-{number}"), topic, number, findings, deleted: _deleted));
    }

    public ClusterProducer Producer { get; }

    /// <summary>Reads during the whole run.</summary>
    public PartitionReader Reader => _readers[0];

    /// <summary>All readers have got the last acknowledged record.</summary>
    public bool IsRead => _readers.TrueForAll(reader =>
        reader.IsAtEnd && (Producer.Acknowledged is not [.., var last] || reader.Position > last.Offset));

    /// <summary>
    /// Every replica has deleted what the leader has, also one that was away or not ready during the deletion.
    /// </summary>
    public bool AreDeletionsReplicated => _readers.TrueForAll(reader => reader.LogStart >= Reader.LogStart);

    /// <summary>Records from here on must be in every replica.</summary>
    public long DeletedUpTo => _deleted.Requested;

    public void Begin()
    {
        _inSync.Look();
        Producer.Begin();
        Reader.Read();
        _deleter.Work();
    }

    /// <summary>Nothing more is written or deleted.</summary>
    public void Stop()
    {
        Producer.IsStopped = true;
        _deleter.IsStopped = true;
    }

    /// <summary>Adds a reader from the start for each replica, as consumers are that are near it (KIP-392).</summary>
    public IEnumerable<PartitionReader> AddReaders()
    {
        foreach (BrokerId id in _cluster.Newest(Producer.Topic, Producer.Partition)!.Replicas)
        {
            ClusterClient client = _newClient($"reader-{Producer.Partition}-at-{id}");
            _readers.Add(new PartitionReader(
                client, Producer.Topic, Producer.Partition, _findings, deleted: _deleted, replica: client.Broker(id)));
            yield return _readers[^1];
        }
    }

    /// <summary>What each reader has got.</summary>
    public override string ToString() => string.Join(", ", _readers.Select(static reader =>
        $"{reader.Name} at {reader.Position} of {reader.HighWatermark}, stable {reader.Stable}, "
        + $"start {reader.LogStart}"));

    /// <summary>Compares what was acknowledged with what each reader got.</summary>
    public void Audit()
    {
        foreach (PartitionReader reader in _readers)
        {
            (long Offset, long Value)[] expected =
                [.. Producer.Acknowledged.Where(record => !reader.HasMissed(record.Offset))];
            _findings.Require(
                reader.Seen.SequenceEqual(expected),
                $"{reader.Name}: {Values.FirstDifference(expected, reader.Seen)} (I-07)");
        }
    }
}
