using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A broker deletes a reassigned log only if a drain could have compared it (I-121).</summary>
public sealed class RemovedReplicaTests
{
    private readonly SimulatedWorld _world = new(1);
    private SimulatedCluster _cluster = null!;
    private ScriptedClient _client = null!;
    private SimulatedBroker _leader = null!;
    private SimulatedBroker _removed = null!;
    private SimulatedBroker _target = null!;

    private SimulatedBroker Admin => _cluster.Ensemble is null ? _leader : _cluster.Controller!;

    [Theory]
    [InlineData(0, 5, true)]
    [InlineData(1, 5, true)]
    [InlineData(0, 70, false)]
    [InlineData(1, 70, false)]
    public void A_log_is_kept_if_its_move_starts_just_after_a_restart(int zooKeepers, int seconds, bool isKept)
    {
        Start(zooKeepers);
        Close(_removed);
        _removed.Start();
        Run(seconds);
        Reassign();
        AssertRemoved(isKept);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_log_is_kept_if_its_broker_returns_during_a_long_copy(int zooKeepers)
    {
        Start(zooKeepers);
        Close(_removed);
        _world.Links.Cut(_target.Node, _leader.Node);
        Reassign();
        _removed.Start();
        Run(90);
        Assert.Equal(["t-0"], Folders());
        _world.Links.HealAll();
        Run(60);
        AssertRemoved(isKept: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_log_is_kept_if_its_move_starts_just_after_the_network_has_healed(int zooKeepers)
    {
        Start(zooKeepers);
        _world.Links.Isolate(_removed.Node);
        Run(90);
        _world.Links.HealAll();
        Run(30);
        Reassign();
        AssertRemoved(isKept: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_log_that_a_drain_has_compared_is_deleted_even_just_after_a_restart(int zooKeepers)
    {
        Start(zooKeepers);
        Close(_removed);
        _removed.Start();
        Run(10);
        new SimulatedTools(_world, _world.AddNode("tools").Start(), new Findings(_world)).Run(
            [.. _cluster.Brokers],
            async client =>
            {
                MovePlan plan = DrainPlanner.Plan(await client.ReadStatusAsync(), [_removed.Id], new());
                return await new MoveExecutor(client).ExecuteAsync(plan with { Drained = [] }, static _ => { });
            });
        Run(5);
        AssertRemoved(isKept: false);
    }

    [Fact]
    public void A_log_is_kept_if_its_broker_learns_of_the_move_from_a_snapshot()
    {
        const string ShortMetadataLog = """
            metadata.log.segment.ms=10000
            metadata.log.max.snapshot.interval.ms=10000
            metadata.max.retention.ms=10000
            """;
        Start(0, ShortMetadataLog);
        _world.Links.Isolate(_removed.Node);
        Run(30);
        Reassign();
        Run(180);
        _world.Links.HealAll();
        Run(30);
        AssertRemoved(isKept: true);
    }

    private static void Close(SimulatedBroker broker) => Assert.True(broker.Close(TimeSpan.FromSeconds(30)));

    private void Start(int zooKeepers, string properties = "")
    {
        ClusterLayout layout = new(0, 1 - zooKeepers, 4) { ZooKeepers = zooKeepers, Properties = properties };
        _cluster = new(_world, layout, new Findings(_world));
        _client = new(_world);
        if (zooKeepers > 0)
        {
            // The simulated tools send changes to the first broker, so that has to be the controller.
            SimulatedBroker first = _cluster.Brokers.First();
            first.Start();
            Assert.True(_world.RunUntil(() => first.IsReady, TimeSpan.FromSeconds(30)));
        }

        _cluster.Revive();
        Assert.True(_cluster.Settle(_cluster.IsWhole, "start"));
        SimulatedBroker[] brokers = [.. _cluster.Brokers.Where(broker => broker != _cluster.Controller)];
        (_leader, _removed, _target) = (brokers[0], brokers[1], brokers[2]);
        _client.CreateTopic(Admin, "t", [_leader.Id, _removed.Id]);
        Run(3);
        Assert.Equal((ErrorCode.None, 0), _client.Produce(_leader, "t"));
    }

    private void Run(int seconds) => _world.RunFor(TimeSpan.FromSeconds(seconds));

    private void Reassign()
    {
        AlterPartitionReassignmentsRequest request =
            new() { Topics = [new() { Name = "t", Partitions = [new() { Replicas = [_leader.Id, _target.Id] }] }] };
        _client.Ask<AlterPartitionReassignmentsResponse>(Admin, request, 0);
        Run(10);
    }

    private IEnumerable<string> Folders() => _removed.Node.Disk.List(SimulatedBroker.FirstDirectory)
        .Where(static name => name.StartsWith("t-0", StringComparison.Ordinal));

    private void AssertRemoved(bool isKept)
    {
        Assert.DoesNotContain("t-0", Folders());
        Assert.Equal(isKept, Folders().Any(static name => name.EndsWith("-stray", StringComparison.Ordinal)));
    }
}
