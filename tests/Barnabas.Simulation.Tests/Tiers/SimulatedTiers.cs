using Barnabas.Tiering.Tests;

namespace Barnabas.Simulation.Tests;

/// <summary>Adds a faulty bucket to a simulated cluster, whose topics keep hardly anything on their disks.</summary>
internal sealed class SimulatedTiers
{
    public const string Properties = """
        remote.log.storage.system.enable=true
        remote.log.storage.manager.class.name=s3
        remote.log.manager.task.interval.ms=300
        rsm.config.storage.s3.bucket.name=simulated
        rlmm.config.remote.log.metadata.topic.num.partitions=2
        """;

    private readonly SimulatedCluster _cluster;
    private readonly Findings _findings;
    private readonly SimulatedObjectStore _bucket;
    private readonly SimulatedRandom _random;

    public SimulatedTiers(SimulatedWorld world, SimulatedCluster cluster, Findings findings)
    {
        (_cluster, _findings, _bucket, _random) = (cluster, findings, new(world), world.Random.Split());
        cluster.Nodes.ForEach(node => node.Bucket = _bucket);
    }

    public static (string, string)[] TopicConfigs =>
    [
        ("remote.storage.enable", "true"),
        ("local.retention.ms", "1"),
        ("segment.ms", "700"),
        ("index.interval.bytes", "200"),
    ];

    /// <summary>A quarter of the runs have a share group.</summary>
    public static ClusterPlan Plan(ClusterPlan plan) => plan.Members == 0
        ? ShareUsers.Plan(plan) with { IsTiered = true }
        : plan with { IsTiered = true, Members = 0, ClassicMembers = 0, TableRetentionMs = null, TableExpires = false };

    public void Strike()
    {
        _bucket.IsDown = _random.OneIn(6);
        _bucket.FailOneIn(_random.OneIn(2) ? 40 : 0);
        if (_cluster.Nodes[_random.Next(_cluster.Nodes.Count)].Node is { IsRunning: true } slow && _random.OneIn(3))
        {
            slow.BlockAll("remote-", _random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(8)));
        }
    }

    public void Heal()
    {
        _bucket.IsDown = false;
        _bucket.FailOneIn(0);
    }

    /// <summary>Waits until no disk has a record of the tiered topics, and reads them from the bucket.</summary>
    public bool ReadAgain(ClusterUsers users)
    {
        bool isRead = _cluster.Settle(AreDisksEmpty, "move all records to the bucket")
            && users.ReadReplicas()
            && users.ReadCopiesAgain();
        users.Audit();
        return isRead && _findings.All.Count == 0;
    }

    public long LocalEverywhereFrom(string topic, int partition) =>
        ClusterSimulation.Topics.Any(entry => entry.Name == topic)
            ? _cluster.Brokers.Max(node => node.Gauges.Find(new(topic, partition))?.Log.Local.Start.Value ?? 0)
            : 0;

    private bool AreDisksEmpty() => _cluster.Brokers.SelectMany(static node => node.Gauges.Partitions)
        .All(static partition => partition.Log.Config.Tiering is null || partition.Log.SizeInBytes == 0);
}
