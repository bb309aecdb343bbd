using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>How a partition gets a leader again when its last in-sync replica, on broker 1, is offline.</summary>
public sealed class OfflineReplicaTests
{
    private const string Data = SimulatedBroker.FirstDirectory;
    private const string Folder = $"{Data}/t-0";
    private const string Segment = $"{Folder}/00000000000000000000.log";

    [Theory]
    [InlineData(1, "segment")]
    [InlineData(2, "segment")]
    [InlineData(1, "folder")]
    [InlineData(2, "folder")]
    [InlineData(1, "disk")]
    [InlineData(2, "disk")]
    public void A_log_that_is_gone_needs_one_unclean_election(int replicas, string lost)
    {
        BrokerRig rig = WithLastReplica(replicas);
        rig.Close(1);
        if (lost == "segment")
        {
            rig[1].Start(static seams => seams.Disk.Rename(Segment, "/segment"));
            rig.World.RunFor(TimeSpan.FromSeconds(5));
        }
        else
        {
            rig[1].Node.Disk.Restore(lost == "disk" ? Data : Folder, null);
            rig.Start(1);
        }

        Assert.Equal(-1, rig.Leader);
        rig.AwaitLine(1, "leader-election --election-type unclean");

        rig.ElectUncleanly();

        Assert.Equal(ErrorCode.None, rig.Produce(1));
        long end = rig.Offset(1, -1);
        rig.Close(1);
        rig.Start(1);
        rig.Start(2);
        rig.Await(() => rig.State.Isr.Length == replicas);
        Assert.Equal(end, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void Of_two_unreadable_logs_the_larger_one_continues_with_what_is_left()
    {
        BrokerRig rig = new BrokerRig(2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        long oneRecord = rig.LogBytes(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1, 2);
        rig[1].Start(static seams => seams.Disk.Rename(Segment, "/segment"));
        rig[2].Start(seams =>
        {
            using IDiskFile file = seams.Disk.Open(Segment, FileOpening.ReadWrite);
            file.SetLength(oneRecord);
        });
        rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(-1, rig.Leader);

        rig.ElectUncleanly();

        Assert.Equal((2, 1L), (rig.Leader, rig.Offset(2, -1)));
    }

    [Fact]
    public void The_only_replica_begins_empty_when_its_topic_allows_unclean_elections()
    {
        BrokerRig rig = WithLastReplica(1);
        rig.Close(1);
        rig[1].Node.Disk.Restore(Folder, null);
        rig.Start(1);

        rig.Configure("""{"version":1,"config":{"unclean.leader.election.enable":"true"}}""");

        rig.Await(() => rig.Leader == 1);
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_log_that_replaces_one_in_a_failed_directory_is_kept_when_the_directory_returns(int replicas)
    {
        BrokerRig rig = WithLastReplica(replicas, directories: 2);
        Assert.Equal(["t-0"], rig.FoldersOf(1));
        rig[1].Node.Disk.FailNext(SimulatedDiskCall.Write, below: Data);
        Assert.NotEqual(ErrorCode.None, rig.Produce(1));
        rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(-1, rig.Leader);

        rig.ElectUncleanly();

        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        rig.Start(1);
        rig.Start(2);
        Assert.Equal(1, rig.Offset(rig.Leader, -1));
        Assert.EndsWith("-stray", Assert.Single(rig.FoldersOf(1)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_whose_log_lacks_its_end_copies_it_from_the_leader(bool hasSegment)
    {
        BrokerRig rig = new BrokerRig(2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        long oneRecord = rig.LogBytes(1);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);

        rig[1].Start(seams =>
        {
            if (hasSegment)
            {
                using IDiskFile file = seams.Disk.Open(Segment, FileOpening.ReadWrite);
                file.SetLength(oneRecord);
            }
            else
            {
                seams.Disk.Rename(Segment, "/segment");
            }
        });

        rig.Await(() => rig.State.Isr.Length == 2);
        Assert.Equal(2 * oneRecord, rig.LogBytes(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_crash_a_failed_replica_is_awaited_only_if_it_is_ahead(bool isAhead)
    {
        BrokerRig rig = new BrokerRig(2, directories: 2).Start();
        rig.CreateTopic(1, [2, 1]);
        Assert.Equal((ErrorCode.None, ErrorCode.None), (rig.Produce(2), rig.Produce(2)));
        SimulatedSnapshot? behind = rig[2].Node.Disk.TakeSnapshot(Folder);
        Assert.Equal(ErrorCode.None, rig.Produce(2));
        rig[1].Node.Disk.FailNext(SimulatedDiskCall.Write, below: Data);
        rig.Await(() => rig.Produce(2) == ErrorCode.None && rig.State.Isr.Length == 1);
        long end = rig.Offset(2, -1);

        rig[2].Stop(SimulatedEnd.Kill);
        if (isAhead)
        {
            rig[2].Node.Disk.Restore(Folder, behind);
        }

        rig.Start(2);
        rig.World.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal(isAhead ? -1 : 2, rig.Leader);
        Assert.True(isAhead || rig.Offset(2, -1) == end);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_lost_replica_is_copied_although_a_directory_has_failed_while_it_waited(int failed)
    {
        BrokerRig rig = new BrokerRig(3, directories: 2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(2, 1);
        rig.Await(() => rig.Leader == -1);
        rig[2].Node.Disk.Restore(Data, null);
        rig.Start(2);
        rig[2].Node.Disk.FailNext(SimulatedDiskCall.Write, below: rig[2].Directories[failed]);
        CreateTopicsRequest other = new() { Topics = [new() { Name = "u", NumPartitions = 4, ReplicationFactor = 1 }] };
        rig.Ask<CreateTopicsResponse>(3, other, 7);
        rig.Await(() => rig[2].HasLostDirectory);

        rig.Start(1);

        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Close(1);
        Assert.Equal((2, 1L), (rig.Leader, rig.Offset(2, -1)));
    }

    [Fact]
    public void An_unclean_election_is_logged_although_the_response_of_ZooKeeper_is_lost()
    {
        BrokerRig rig = WithLastReplica(2);
        rig.Close(1);
        rig.Start(2);
        rig.Tree.LoseReply = _ =>
        {
            rig.Tree.LoseReply = rig.Leader == 2 ? null : rig.Tree.LoseReply;
            return rig.Leader == 2;
        };

        rig.Ask<ElectLeadersResponse>(2, new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null }, 2);

        rig.AwaitLine(2, "broker 2 leads t-0. ZooKeeper has not confirmed this");
        Assert.Equal(2, rig.Leader);
    }

    [Fact]
    public void An_only_replica_can_be_elected_although_the_state_names_a_former_one()
    {
        BrokerRig rig = WithLastReplica(1);
        rig.Close(1);
        PartitionStateZnode edited =
            rig.State with { Leader = BrokerId.None, Isr = [new BrokerId(2)], LeaderEpoch = new LeaderEpoch(9) };
        rig.Tree.Put(ZnodePaths.PartitionState(BrokerRig.Topic, 0), edited.Encode(), default);
        rig.Start(1);
        Assert.Equal(-1, rig.Leader);

        rig.ElectUncleanly();

        Assert.Equal((1, 3L), (rig.Leader, rig.Offset(1, -1)));
    }

    [Fact]
    public void A_directory_that_fails_while_the_partition_has_no_leader_needs_one_unclean_election()
    {
        BrokerRig rig = new BrokerRig(2, directories: 2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig[2].Stop(SimulatedEnd.Kill);
        rig[1].Stop(SimulatedEnd.Kill);
        rig.Tree.Sessions.ToList().ForEach(rig.Tree.Expire);
        rig.Start(1);
        Assert.Equal(-1, rig.Leader);
        Assert.Equal(["t-0"], rig.FoldersOf(1));
        rig[1].Node.Disk.FailNext(SimulatedDiskCall.Write, below: Data);
        CreateTopicsRequest other = new() { Topics = [new() { Name = "u", NumPartitions = 4, ReplicationFactor = 1 }] };
        rig.Ask<CreateTopicsResponse>(1, other, 7);
        rig.World.RunFor(TimeSpan.FromSeconds(10));

        rig.ElectUncleanly();

        Assert.Equal(ErrorCode.None, rig.Produce(1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_topic_that_is_created_on_full_disks_gets_a_leader_when_there_is_room(int replicas)
    {
        BrokerRig rig = new BrokerRig(replicas).Start();
        long capacity = rig[1].Node.Disk.CapacityBytes;
        Array.ForEach(rig.Brokers, static broker => broker.Node.Disk.CapacityBytes = 0);
        Assert.Equal(ErrorCode.None, rig.CreateTopic(1, [[.. Enumerable.Range(1, replicas)]]));
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(-1, rig.Leader);

        Array.ForEach(rig.Brokers, broker => broker.Node.Disk.CapacityBytes = capacity);

        rig.Await(() => rig.Leader > 0 && rig.State.Isr.Length == replicas);
        rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, rig.Produce(rig.Leader));
    }

    /// <summary>Broker 2 is down, and the log has three records.</summary>
    private static BrokerRig WithLastReplica(int replicas, int directories = 1)
    {
        BrokerRig rig = new BrokerRig(2, directories: directories).Start();
        rig.CreateTopic(1, [[.. Enumerable.Range(1, replicas)]]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(2);
        Assert.Equal((ErrorCode.None, ErrorCode.None), (rig.Produce(1), rig.Produce(1)));
        return rig;
    }
}
