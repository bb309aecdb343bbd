using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>All brokers of a partition are killed, and its in-sync replicas return one by one.</summary>
public sealed class ReturnOfInSyncReplicasTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(20);

    private readonly BrokerRig _rig = new BrokerRig(4, "zookeeper.session.timeout.ms=6000\n").Start();

    [Fact]
    public void Apache_Kafka_does_not_replace_a_member_that_has_returned_before_it()
    {
        Create([3, 2]);
        KillAll();
        _rig.Start(2);
        _rig.RegisterKafka(3);

        Assert.False(_rig.World.RunUntil(() => _rig.Leader >= 0, Long));

        _rig.ElectUncleanly();
        Assert.Equal(-1, _rig.Leader);

        _rig.Tree.Delete("/brokers/ids/3");
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        _rig.ElectUncleanly();
        Assert.Equal(2, _rig.Leader);
    }

    [Fact]
    public void It_leads_if_it_returns_first()
    {
        Create([2, 3]);
        KillAll();
        _rig.Start(1);
        _rig.RegisterKafka(3);

        _rig.Await(() => _rig.Leader == 3);
    }

    [Fact]
    public void The_members_are_compared_although_another_replica_is_on_Apache_Kafka()
    {
        Create([2, 3, 4], stale: 4);
        KillAll();
        _rig.Start(2);
        _rig.RegisterKafka(4);
        _rig.Start(3);

        // The logs are equal, so the first is the best.
        _rig.Await(() => _rig.Leader >= 0);
        Assert.Equal(2, _rig.Leader);
    }

    [Fact]
    public void An_unclean_election_prefers_a_member_to_a_stale_replica_on_Apache_Kafka()
    {
        Create([4, 2, 3], stale: 4);
        KillAll();
        _rig.Start(2);
        _rig.RegisterKafka(4);
        _rig.World.RunFor(Long);

        _rig.ElectUncleanly();

        Assert.Equal(2, _rig.Leader);
    }

    [Fact]
    public void The_setting_does_not_replace_a_leader_that_has_returned_before_the_controller()
    {
        Create([3, 2], stale: 3);
        _rig.Configure("""{"unclean.leader.election.enable":"true"}""");
        KillAll();
        _rig.Tree.Put(ZnodePaths.Controller, """{"version":1,"brokerid":9,"timestamp":"1"}""");
        _rig[2].Start();
        _rig[3].Start();
        _rig.Await(() => _rig.EpochOf(2) > 0 && _rig.EpochOf(3) > 0);
        int epoch = _rig.State.LeaderEpoch.Value;

        _rig.Tree.Delete(ZnodePaths.Controller);

        _rig.Await(() => _rig.Leader >= 0 && _rig.State.LeaderEpoch.Value > epoch);
        Assert.Equal(2, _rig.Leader);
    }

    [Fact]
    public void A_reassignment_does_not_remove_a_member_while_the_others_are_down()
    {
        Create([2, 3]);
        KillAll();
        _rig.Start(2);
        Assert.Equal(ErrorCode.None, Reassign([3]));
        _rig[3].Node.Disk.Restore(SimulatedBroker.FirstDirectory, null);

        _rig.Start(3);
        _rig.ElectUncleanly();

        _rig.Await(() => _rig.Leader == 3);
        Assert.Equal(1, _rig.Offset(3, -1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Nor_does_its_cancellation(int returning)
    {
        Create([3]);
        _rig.Close(4);
        _rig.Tree.Put(
            "/admin/reassign_partitions",
            """{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[3,2,4]}]}""");
        _rig.Await(() => _rig.State.Isr.Length == 2);
        KillAll();
        _rig.Start(returning);

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
    }

    [Fact]
    public void A_replica_that_was_out_of_sync_is_removed_at_once_and_not_awaited()
    {
        Create([2, 3], stale: 3);
        KillAll();
        _rig.Start(1);
        Assert.Equal(ErrorCode.None, Reassign([2]));

        _rig.Start(2);

        _rig.Await(() => _rig.Leader == 2);
        Assert.Equal(2, _rig.Offset(2, -1));
    }

    private ErrorCode Reassign(List<int>? replicas)
    {
        AlterPartitionReassignmentsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Replicas = replicas }] });
        return (ErrorCode)_rig.Ask<AlterPartitionReassignmentsResponse>(_rig.Controller, request, 0)
            .Responses[0].Partitions[0].ErrorCode;
    }

    private void Create(List<int> replicas, int? stale = null)
    {
        _rig.CreateTopic(1, replicas);
        Assert.Equal(ErrorCode.None, _rig.Produce(replicas[0]));
        if (stale is { } id)
        {
            _rig.Close(id);
            _rig.Await(() => !_rig.State.Isr.Contains(new BrokerId(id)));
            Assert.Equal(ErrorCode.None, _rig.Produce(_rig.Leader));
        }
    }

    private void KillAll()
    {
        foreach (SimulatedBroker broker in _rig.Brokers.Where(broker => _rig.EpochOf(broker.Id) >= 0).ToList())
        {
            broker.Stop(SimulatedEnd.Kill);
        }

        _rig.World.RunFor(Long);
    }
}
