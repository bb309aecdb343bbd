using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.Tests;

public sealed class ControllerLeaderTests
{
    private const sbyte Preferred = 0;
    private const sbyte Unclean = 1;

    [Fact]
    public void A_killed_broker_loses_its_partitions_before_its_session_expires()
    {
        ControlRig rig = new();
        rig.Create("t", [2, 3, 1], [3, 2, 1]);

        rig.Kill(2);

        Assert.Equal(("3 [3,1]", "3 [3,1]"), (rig.State("t"), rig.State("t", 1)));
        // I-80: the leader of partition 1 stays, and must not ignore the smaller ISR.
        Assert.Equal([3, 1], rig[3].Roles["t-1"].Isr);
        Assert.Equal([2], rig[1].Cache["t-1"].OfflineReplicas);
        Assert.NotNull(rig.Store.Get("/brokers/ids/2"));
        rig.AssertWarned("The process of broker 2 has ended");

        rig.Start(2);
        Assert.Equal(0, rig.ChangeIsr("t", [3, 1, 2]).ErrorCode);
        Assert.Empty(rig[1].Cache["t-1"].OfflineReplicas);
        Assert.Equal(ErrorCode.None, rig.Elect("t", Preferred));
        Assert.Equal("2 [3,1,2]", rig.State("t"));
    }

    [Fact]
    public void The_preferred_leader_returns_by_itself()
    {
        ControlRig rig = new();
        rig.Create("t", [2, 3]);
        rig.Kill(2);
        rig.Start(2);
        rig.ChangeIsr("t", [3, 2]);

        rig.World.RunFor(TimeSpan.FromMinutes(5));

        Assert.Equal("2 [3,2]", rig.State("t"));
    }

    [Theory]
    [InlineData("3.3")]
    [InlineData("3.9")]
    public void A_leader_changes_its_ISR_within_its_epoch_and_may_ask_twice(string version)
    {
        ControlRig rig = new(version: version);
        rig.Create("t", [2, 3, 1]);
        rig[2].Requests.Clear();

        AlterPartitionResponse.PartitionData first = rig.ChangeIsr("t", [2, 3]);
        AlterPartitionResponse.PartitionData again = rig.ChangeIsr("t", [3, 2], partitionEpoch: 0);
        AlterPartitionResponse.PartitionData stale = rig.ChangeIsr("t", [2], partitionEpoch: 0);

        Assert.Equal((0, 0, 1), (first.ErrorCode, first.LeaderEpoch, first.PartitionEpoch));
        Assert.Equal((0, 0, 1), (again.ErrorCode, again.LeaderEpoch, again.PartitionEpoch));
        Assert.Equal(ErrorCode.InvalidUpdateVersion, (ErrorCode)stale.ErrorCode);
        Assert.Equal("2 [2,3]", rig.State("t"));
        Assert.IsType<UpdateMetadataRequest>(Assert.Single(rig[2].Requests).Request);
    }

    [Fact]
    public void A_broker_that_shuts_down_keeps_only_what_nobody_can_take_over()
    {
        ControlRig rig = new();
        rig.Create("shared", [2, 3], [3, 2]);
        rig.Create("alone", [2, 3]);
        rig.Create("single", [2]);
        rig.ChangeIsr("alone", [2]);
        ControlledShutdownResponse Leave() =>
            rig.Execute(new ControlledShutdownCommand(new() { BrokerId = 2, BrokerEpoch = rig[2].Epoch })).Response;

        Assert.Equal("alone", Assert.Single(Leave().RemainingPartitions).TopicName);
        Assert.Equal(("3 [3]", "3 [3]", "2 [2]"), (rig.State("shared"), rig.State("shared", 1), rig.State("single")));
        Assert.Equal(["alone-0", "single-0"], rig[2].Roles.Keys.Order());
        Assert.Equal(4, rig[2].Logs.Count);
        Assert.Equal(ErrorCode.IneligibleReplica, (ErrorCode)rig.ChangeIsr("shared", [3, 2]).ErrorCode);

        Assert.Equal(0, rig.ChangeIsr("alone", [2, 3]).ErrorCode);
        Assert.Empty(Leave().RemainingPartitions);
        Assert.Equal("3 [3]", rig.State("alone"));
    }

    [Fact]
    public void The_last_in_sync_replica_leads_again_after_a_clean_restart()
    {
        ControlRig rig = WithLastInSyncReplicaDown();

        rig.Start(3);
        Assert.Equal("-1 [2]", rig.State("t"));
        rig.Start(2, isIntact: true);

        Assert.Equal("2 [2]", rig.State("t"));
    }

    [Theory]
    [InlineData(150, 2)]
    [InlineData(50, 3)]
    public void After_an_unclean_restart_of_the_last_in_sync_replica_the_longest_log_wins(long left, int leader)
    {
        ControlRig rig = WithLastInSyncReplicaDown();
        (rig[2].Logs["t-0"], rig[3].Logs["t-0"]) = (left, 100);

        rig.Start(2);
        rig.World.RunFor(TimeSpan.FromMinutes(1));
        rig.ForceElection();
        Assert.Equal("-1 []", rig.State("t"));
        rig.Start(3);

        Assert.Equal($"{leader} [{leader}]", rig.State("t"));
    }

    [Fact]
    public void A_restart_that_no_controller_has_seen_is_noticed()
    {
        ControlRig rig = new();
        rig.Create("t", [1, 2, 3]);
        (rig[2].Logs["t-0"], rig[3].Logs["t-0"]) = (100, 90);

        // All stop at once, and the first to return has a new disk.
        rig.Kill(1, 2, 3);
        rig.EndSession(2);
        rig.EndSession(3);
        rig[1].Lost.Add("t-0");
        rig.Start(1);
        Assert.Equal("-1 [2,3]", rig.State("t"));
        rig.Start(3);
        Assert.Equal("-1 [2]", rig.State("t"));
        rig.Start(2);

        Assert.Equal("2 [2]", rig.State("t"));
    }

    [Fact]
    public void A_new_controller_leaves_healthy_partitions_alone()
    {
        ControlRig rig = new();
        rig.Create("t", [1, 2, 3]);

        rig.ForceElection();

        Assert.Equal("1 [1,2,3]", rig.State("t"));
        Assert.Equal(0, rig.Stored("t").Version);
    }

    [Fact]
    public void Among_brokers_of_Apache_Kafka_the_last_in_sync_replica_leads_in_a_new_epoch()
    {
        ControlRig rig = new(apache: [2, 3]);
        rig.Create("t", [2, 3]);
        rig.ChangeIsr("t", [2]);

        rig[2].Kill();
        rig.Start(2);

        Assert.Equal("2 [2]", rig.State("t"));
        Assert.True(rig.Stored("t").State.LeaderEpoch.Value > 0);
    }

    [Fact]
    public void Logs_are_compared_although_a_returning_replica_turns_out_to_be_Apache_Kafka()
    {
        ControlRig rig = WithLastInSyncReplicaDown(apache: 3);
        rig.EndSession(3);

        rig.Start(2);
        Assert.Equal("-1 []", rig.State("t"));
        rig.Start(3);

        Assert.Equal("2 [2]", rig.State("t"));
    }

    [Fact]
    public void An_unclean_election_needs_the_operator_or_the_configuration()
    {
        ControlRig asked = WithLastInSyncReplicaDown();
        ControlRig configured = WithLastInSyncReplicaDown();
        asked.Start(3);
        configured.Start(3);

        Assert.Equal(ErrorCode.None, asked.Elect("t", Unclean));
        configured.Configure("t", "unclean.leader.election.enable", "true");

        Assert.Equal(("3 [3]", "3 [3]"), (asked.State("t"), configured.State("t")));
        Assert.Equal(LeaderRecoveryState.Recovering, configured.Stored("t").State.Recovery);
    }

    [Fact]
    public void Only_the_operator_starts_a_lost_replica_empty_and_only_once()
    {
        ControlRig rig = new();
        rig.Create("t", [2]);
        rig.Configure("t", "unclean.leader.election.enable", "true");

        for (int loss = 0; loss < 2; loss++)
        {
            rig.Kill(2);
            rig[2].Lost.Add("t-0");
            rig.Start(2);
            int version = rig.Stored("t").Version;
            rig.World.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(("-1 [2]", version), (rig.State("t"), rig.Stored("t").Version));

            Assert.Equal(ErrorCode.None, rig.Elect("t", Unclean));
            rig.Settle();
            Assert.Equal("2 [2]", rig.State("t"));
        }
    }

    [Fact]
    public void The_replicas_in_a_failed_directory_go_offline()
    {
        ControlRig rig = new(apache: 2);
        rig.Create("t", [2, 3], [2, 3]);

        rig[2].Failed.Add("t-0");
        byte[] notice = new LogDirEventZnode(new BrokerId(2)).Encode();
        rig.Store.Put(ZnodePaths.NewLogDirEvent, notice, ZnodeMode.PersistentSequential);
        rig.Settle();

        Assert.Equal(("3 [3]", "2 [2,3]"), (rig.State("t"), rig.State("t", 1)));
        Assert.Equal([2], rig[1].Cache["t-0"].OfflineReplicas);
        Assert.Empty(rig.Store.Children(ZnodePaths.LogDirEvents));
        rig.Kill(3);
        Assert.Equal(ErrorCode.EligibleLeadersNotAvailable, rig.Elect("t", Unclean));
    }

    [Fact]
    public void A_state_that_another_has_written_is_read_before_it_is_changed()
    {
        ControlRig rig = new();
        rig.Create("t", [2, 3, 1]);

        rig.Store.Put(
            ZnodePaths.PartitionState("t", 0),
            """{"controller_epoch":99,"leader":2,"version":1,"leader_epoch":5,"isr":[2,1]}""");
        rig.Kill(2);

        Assert.Equal("1 [1]", rig.State("t"));
        Assert.Equal(6, rig.Stored("t").State.LeaderEpoch.Value);
    }

    private static ControlRig WithLastInSyncReplicaDown(params int[] apache)
    {
        ControlRig rig = new(apache: apache);
        rig.Create("t", [2, 3]);
        rig.Kill(3);
        rig.Kill(2);
        Assert.Equal("-1 [2]", rig.State("t"));
        return rig;
    }
}
