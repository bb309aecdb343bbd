using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>ZooKeeper is restored from a backup in which broker 1 leads a partition with one record (I-78).</summary>
public sealed class RestoredEnsembleTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly BrokerRig _rig = new BrokerRig(3, "zookeeper.session.timeout.ms=6000\n").Start();
    private readonly EnsembleBackup _backup;

    public RestoredEnsembleTests()
    {
        _rig.CreateTopic(1, [1, 2, 3]);
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        // A replicated ensemble begins a new epoch, so its zxids are higher than all before.
        _backup = _rig.Tree.Backup() with { Zxid = 1L << 32 };
    }

    private int Leader => _rig.Leader;

    [Theory]
    [InlineData(true, 1, 2, 3)]
    [InlineData(false, 1, 3, 2)]
    [InlineData(true, 3, 2, 1)]
    public void The_best_log_leads(bool isClean, int first, int second, int third)
    {
        if (!isClean || !_rig[1].Close(Minute))
        {
            _rig[1].Stop(SimulatedEnd.Kill);
        }

        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(ErrorCode.None, _rig.Produce(Leader));
        _rig[2].Stop(SimulatedEnd.Kill);
        _rig[3].Stop(SimulatedEnd.Kill);
        _rig.Tree.Restore(_backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Start(first);
        Assert.NotEqual(ErrorCode.None, _rig.Produce(first));
        // The doubt outlasts a clean restart.
        Assert.True(_rig[first].Close(Minute));
        Start(first);
        Start(second);
        Assert.Equal(-1, Leader);
        Start(third);
        Assert.Equal(2, _rig.Offset(Leader, -1));
        Assert.Equal(ErrorCode.None, _rig.Produce(Leader));
        _rig.Await(() => _rig.LogBytes(1) == _rig.LogBytes(2) && _rig.LogBytes(2) == _rig.LogBytes(3));
    }

    [Fact]
    public void A_partition_that_was_moved_since_is_not_served_empty()
    {
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Replicas = [2, 3] }] });
        _rig.Ask<AlterPartitionReassignmentsResponse>(1, move, 0);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(ErrorCode.None, _rig.Produce(2));

        _rig.Tree.Restore(_backup);
        Array.ForEach(_rig.Brokers, broker => _rig.AwaitLine(broker.Id, "restored from a backup"));
        Assert.Equal(ErrorCode.None, _rig.Produce(2));
        Array.ForEach(_rig.Brokers, static broker => broker.Close(Minute));
        Array.ForEach(_rig.Brokers, broker => Start(broker.Id));
        Assert.Equal(-1, Leader);

        ElectLeadersRequest elect = new() { ElectionType = 1, TopicPartitions = null, TimeoutMs = 5000 };
        _rig.Ask<ElectLeadersResponse>(1, elect, 2);
        _rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(3, _rig.Offset(Leader, -1));
        _rig.Await(() => _rig.LogBytes(1) == _rig.LogBytes(2));
    }

    [Theory]
    [InlineData("/kafka-acl/Topic/t")]
    [InlineData("/config/users/eve")]
    public void A_restore_that_loses_only_a_notice_is_detected(string entity)
    {
        (string path, byte[] notice) = ChangeNotices.For(entity);
        _rig.Tree.Put(path, notice, ZnodeMode.PersistentSequential);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));

        _rig.Tree.Restore(_backup);

        Array.ForEach(_rig.Brokers, broker => _rig.AwaitLine(broker.Id, "restored from a backup"));
    }

    [Fact]
    public void A_full_disk_does_not_erase_the_distrust()
    {
        _rig.Close(1);
        Assert.Equal(ErrorCode.None, _rig.Produce(Leader));
        _rig.Close(2, 3);
        _rig.Tree.Restore(_backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        SimulatedDisk disk = _rig[1].Node.Disk;
        (long capacity, disk.CapacityBytes) = (disk.CapacityBytes, 0);
        // No election resets the state, as under a controller of Apache Kafka.
        ScriptedController controller = new(_rig, running: [1]);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        _rig[1].Stop(SimulatedEnd.Kill);
        disk.CapacityBytes = capacity;

        controller.Start(1);

        _rig.AwaitLine(1, "restored from a backup");
    }

    [Fact]
    public void A_damaged_log_is_not_passed_over_by_a_controller_that_compares_no_logs()
    {
        _rig.Close(2, 3);
        Assert.Equal([ErrorCode.None, ErrorCode.None], [_rig.Produce(1), _rig.Produce(1)]);
        _rig.Close(1);
        string path = $"{SimulatedBroker.FirstDirectory}/t-0/{0:D20}.log";
        using (IDiskFile file = _rig[1].Node.Disk.Open(path, FileOpening.ReadWrite))
        {
            file.SetLength(file.Length - 1);
        }

        long bytes = _rig.LogBytes(1);
        _rig.Tree.Restore(_backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        ScriptedController controller = new(_rig, running: [1, 2])
        {
            TopicId = TopicZnode.Decode("", _rig.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic))!.Data).Value!.TopicId,
        };

        Assert.Equal(ErrorCode.None, controller.Elect(1, 1, 2)[0]);

        _rig.AwaitLine(1, "no running replica is known to have as much");
        Assert.Equal((ErrorCode.None, bytes), (controller.Order(1), _rig.LogBytes(1)));
    }

    [Fact]
    public void A_broker_that_has_not_reached_ZooKeeper_since_the_backup_does_not_lead_alone()
    {
        _rig.World.Links.Isolate(_rig[1].Node);
        _rig.World.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal(ErrorCode.None, _rig.Produce(Leader));
        _rig.Close(1, 2, 3);
        _rig.World.Links.HealAll();
        _rig.Tree.Restore(_backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Start(1);
        Assert.NotEqual(ErrorCode.None, _rig.Produce(1));
        Start(2);
        Start(3);
        Assert.Equal(2, _rig.Offset(Leader, -1));
    }

    [Fact]
    public void A_broker_that_was_down_since_before_the_backup_learns_of_the_restore_from_any_other()
    {
        BrokerRig rig = new BrokerRig(3).Start();
        rig.CreateTopic(1, [1, 2]);
        rig.Close(2, 1);
        EnsembleBackup backup = rig.Tree.Backup() with { Zxid = 1L << 32 };
        rig.Start(2);
        rig.ElectUncleanly();
        Assert.Equal(ErrorCode.None, rig.Produce(2));
        Restore(rig, backup, 2, 3);

        rig.Start(3);
        rig.Start(1);

        Assert.NotEqual(ErrorCode.None, rig.Produce(1));
        rig.Start(2);
        Assert.Equal(1, rig.Offset(rig.Leader, -1));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public void A_partition_waits_for_a_replica_that_was_added_since_the_backup(int replicas, bool isAssignedAgain)
    {
        BrokerRig rig = new BrokerRig(3).Start();
        List<int> old = [.. Enumerable.Range(1, replicas)];
        rig.CreateTopic(1, old);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        EnsembleBackup backup = rig.Tree.Backup() with { Zxid = 1L << 32 };
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Replicas = [.. old, 3] }] });
        rig.Ask<AlterPartitionReassignmentsResponse>(1, move, 0);
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        byte[]? assignment = rig.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic))!.Data;
        rig.Close(2, 1);
        Assert.Equal(ErrorCode.None, rig.Produce(3));
        Restore(rig, backup, 3);

        rig.Start().World.RunFor(TimeSpan.FromSeconds(5));
        rig.Close(1);
        rig.Start(1);

        Assert.Equal(-1, rig.Leader);
        rig.AwaitLine(1, "broker 3 became a replica after the backup");
        if (isAssignedAgain)
        {
            rig.Tree.Put(ZnodePaths.Topic(BrokerRig.Topic), assignment, default);
            rig.Tree.Delete(ZnodePaths.Controller);
            rig.World.RunFor(TimeSpan.FromSeconds(10));
        }
        else
        {
            rig.ElectUncleanly();
        }

        Assert.Equal(isAssignedAgain ? 2 : 1, rig.Offset(rig.Leader, -1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_was_copied_again_waits_for_the_one_that_it_found(bool wasMovedAway)
    {
        BrokerRig rig = new BrokerRig(2).Start();
        void Move(List<int> replicas)
        {
            AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
            move.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Replicas = replicas }] });
            rig.Ask<AlterPartitionReassignmentsResponse>(rig.Controller, move, 0);
            rig.World.RunFor(TimeSpan.FromSeconds(5));
        }

        rig.CreateTopic(1, [1]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        EnsembleBackup backup = rig.Tree.Backup() with { Zxid = 1L << 32 };
        Move(wasMovedAway ? [2] : [2, 1]);
        if (wasMovedAway)
        {
            Move([2, 1]);
        }
        else
        {
            rig.Close(1);
            rig[1].Node.Disk.Restore(SimulatedBroker.FirstDirectory, SimulatedSnapshot.Empty);
            rig.Start(1);
        }

        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Close(1);
        Assert.Equal(ErrorCode.None, rig.Produce(2));
        Restore(rig, backup, 2);

        rig.Start().World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(-1, rig.Leader);
        rig.AwaitLine(1, "broker 2 became a replica after the backup");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_missing_stamp_is_no_restore_if_other_software_has_run_since(bool isApacheKafka)
    {
        _rig.Close(3, 2, 1);
        _rig.Tree.Delete(ZnodePaths.Extensions);
        if (isApacheKafka)
        {
            using IDiskFile marker = _rig[1].Node.Disk.Open(
                $"{SimulatedBroker.FirstDirectory}/.kafka_cleanshutdown", FileOpening.CreateOrTruncate);
            marker.Write("""{"version":0,"brokerEpoch":-1}"""u8, 0);
        }
        else
        {
            _rig.Tree.Put("/barnabas/brokers/1", "1");
        }

        Start(1);

        Assert.DoesNotContain(_rig[1].Events, static line => line.Contains("backup", StringComparison.Ordinal));
    }

    [Fact]
    public void A_stamp_that_cannot_be_written_is_reported()
    {
        _rig.Close(1);
        string folder = ZnodePaths.ParentOf(ZnodePaths.BrokerStamp(new BrokerId(1)));
        _rig.Tree.Delete(folder);
        // An ephemeral znode can have no children.
        long session = _rig.Tree.Get("/brokers/ids/2")!.Stat.EphemeralOwner;
        _rig.Tree.Write(session, [ZnodeOperation.Create(folder, null, ZnodeMode.Ephemeral)]);

        _rig[1].Start();

        _rig.AwaitLine(1, "may not notice a restore of ZooKeeper");
    }

    [Fact]
    public void All_znodes_are_below_those_that_the_security_migration_of_Apache_Kafka_visits()
    {
        string[] visited =
        [
            "admin", "brokers", "cluster", "config", "consumers", "controller", "controller_epoch", "feature",
            "isr_change_notification", "latest_producer_id_block", "log_dir_event_notification", "zookeeper",
        ];
        Assert.Empty(_rig.Tree.Children("/").Except(visited));
    }

    private static void Restore(BrokerRig rig, EnsembleBackup backup, params int[] running)
    {
        rig.Close(running);
        rig.Tree.Restore(backup);
        rig.Tree.Sessions.ToList().ForEach(rig.Tree.Expire);
    }

    private void Start(int broker) => _rig.Start(broker);
}
