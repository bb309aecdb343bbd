using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>What the tools say after a broker has given up a partition without being fenced.</summary>
public sealed class HandoverReasonTests
{
    private const string Topic = "orders";
    private const string Offsets = "__consumer_offsets";
    private const int CrcPosition = 17;

    private readonly SimulatedWorld _world = new(1);
    private readonly SimulatedCluster _cluster;
    private readonly ScriptedClient _client;
    private readonly NodeSeams _machine;

    public HandoverReasonTests()
    {
        ClusterLayout layout = new(0, 1, 3)
        {
            Properties = "offsets.topic.num.partitions=1\noffsets.topic.replication.factor=2\n"
                + "auto.leader.rebalance.enable=false",
        };
        _cluster = new SimulatedCluster(_world, layout, new Findings(_world));
        _client = new ScriptedClient(_world);
        _machine = _world.AddNode("tools").Start();
        _cluster.Revive();
        Settle();
        _client.CreateTopic(_cluster.Brokers.First(), Topic, [.. _cluster.Brokers.Select(static node => node.Id)]);
        _client.Ask<FindCoordinatorResponse>(_cluster.Brokers.First(), new FindCoordinatorRequest { Key = "g" }, 3);
        Settle();
    }

    [Fact]
    public void The_events_name_a_silence_and_show_its_change_of_leader_once()
    {
        SimulatedBroker silent = LeaderOf(Topic);
        Pause(silent);

        string[] events = EventsOf(Topic);
        Assert.Contains($"Broker {silent.Id} has not been heard for 500 ms by broker {LeaderOf(Topic).Id}", events);
        Assert.Contains(
            $"broker {silent.Id} fell silent",
            Assert.Single(events, static text => text.Contains("became the leader", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_damaged_coordinator_is_still_reported_when_it_follows()
    {
        SimulatedBroker damaged = LeaderOf(Offsets);
        OffsetCommitRequest commit = new() { GroupId = "g" };
        commit.Topics.Add(new() { Name = Topic, Partitions = [new() { CommittedOffset = 1 }] });
        Assert.Equal(0, _client.Ask<OffsetCommitResponse>(damaged, commit, 8).Topics[0].Partitions[0].ErrorCode);
        Pause(damaged);
        using (IDiskFile file = damaged.Node.Disk.Open($"/data/{Offsets}-0/{0:D20}.log", FileOpening.ReadWrite))
        {
            file.Write("junk"u8, CrcPosition);
        }

        _client.Ask<ElectLeadersResponse>(
            LeaderOf(Offsets), new ElectLeadersRequest { TopicPartitions = null, TimeoutMs = 5000 }, 2);
        Settle();

        ClusterStatus status = Run(static client => client.ReadStatusAsync());
        Assert.Equal([damaged.Id], Assert.Single(ClusterHealth.Check(status).Findings, IsDamage).Nodes);
        Assert.Contains(StopCheck.Check(status, LeaderOf(Offsets).Id).Findings, IsDamage);
        Assert.DoesNotContain(StopCheck.Check(status, damaged.Id).Findings, IsDamage);
        Assert.Contains($"broker {damaged.Id} has a damaged", string.Join('\n', EventsOf(Offsets)));

        static bool IsDamage(HealthFinding finding) => finding.Code == ReasonCodes.CoordinatorLogDamaged;
    }

    private SimulatedBroker LeaderOf(string topic) => _cluster.Nodes[_cluster.Newest(topic, 0)!.Leader.Value - 1];

    private string[] EventsOf(string topic) =>
        [.. Run(client => new Diagnoser(client).PartitionAsync(topic, 0))
            .Events.Select(static nodeEvent => nodeEvent.Text)];

    private T Run<T>(Func<Operations.ClusterClient, Task<T>> command)
        where T : class => new SimulatedTools(_world, _machine, new Findings(_world)).Run(_cluster, command)!;

    private void Pause(SimulatedBroker broker)
    {
        broker.Node.Pause();
        _world.RunFor(TimeSpan.FromSeconds(5));
        broker.Node.Resume();
        Settle();
    }

    private void Settle()
    {
        _world.RunFor(TimeSpan.FromSeconds(5));
        Assert.True(_cluster.Settle(_cluster.IsWhole, "settle"), _cluster.Describe());
    }
}
