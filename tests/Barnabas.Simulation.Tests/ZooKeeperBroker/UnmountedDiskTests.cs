using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>An empty log directory is a new disk, or one that is not mounted (I-49, I-51).</summary>
public sealed class UnmountedDiskTests
{
    private const string Data = SimulatedBroker.FirstDirectory;
    private const string Folder = $"{Data}/t-0";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_last_in_sync_replica_is_awaited_until_its_disk_is_mounted(int directories)
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories);
        SimulatedSnapshot? disk = Swap(rig, SimulatedSnapshot.Empty);
        rig.Start(1);
        rig.Start(2);
        Assert.Equal(-1, rig.Leader);
        rig.AwaitLine(1, "If a disk is not mounted");

        // The mount point is formatted now.
        rig.Close(1);
        rig.Start(1);
        Assert.Equal(-1, rig.Leader);

        rig.Close(1);
        Swap(rig, disk);
        rig.Start(1);
        Assert.Equal(2, rig.Offset(rig.Leader, -1));
    }

    [Theory]
    [InlineData(1, "/cluster/barnabas/directories/1")]
    [InlineData(1, ZnodePaths.Extensions)]
    [InlineData(2, "/cluster/barnabas/directories/1")]
    [InlineData(2, ZnodePaths.Extensions)]
    public void It_is_still_awaited_if_the_tree_has_no_record_of_the_first_start(int directories, string lost)
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories);
        SimulatedSnapshot? disk = Swap(rig, SimulatedSnapshot.Empty);
        rig.Start(1);
        rig.Close(1);
        rig.Tree.Delete(lost);

        rig.Start(1);
        rig.Start(2);

        Assert.Equal(-1, rig.Leader);
        rig.Close(1);
        rig.Tree.Delete(ZnodePaths.BrokerDirectories(new BrokerId(1)));
        Swap(rig, disk);
        rig.Start(1);
        Assert.Equal(2, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void A_disk_that_was_replaced_with_the_last_in_sync_replica_needs_one_election()
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories: 1);
        Swap(rig, SimulatedSnapshot.Empty);
        rig.Start(1);
        rig.Start(2);
        rig.AwaitLine(1, "leader-election --election-type unclean");

        rig.ElectUncleanly();

        Assert.Equal((2, 1L), (rig.Leader, rig.Offset(2, -1)));
        rig.Await(() => rig.State.Isr.Length == 2);
    }

    [Fact]
    public void A_new_disk_needs_no_command_and_is_not_awaited_once_it_has_caught_up()
    {
        BrokerRig rig = WithCopyOnEmptyDirectory(out _);
        rig.Close(1);
        rig[2].Stop(SimulatedEnd.Kill);
        rig.Start(1);
        rig.Start(2);
        Assert.Equal(1, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void A_lost_only_replica_does_not_make_the_other_partitions_wait_after_a_clean_restart()
    {
        BrokerRig rig = new BrokerRig(2).Start();
        rig.Tree.Put(ZnodePaths.Topic(BrokerRig.Topic), """{"version":1,"partitions":{"0":[1,2],"1":[1]}}""");
        rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, rig.Produce(1, partition: 1));
        rig.Close(1);
        Swap(rig, SimulatedSnapshot.Empty);
        rig.Start(1);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Close(2, 1);
        rig.Start(2);
        rig.Close(2);

        rig.Start(1);

        Assert.Equal(ErrorCode.None, rig.Produce(1));
        Assert.NotEqual(ErrorCode.None, rig.Produce(1, partition: 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_folder_that_is_put_back_after_an_election_keeps_a_copy_of_what_it_truncates(bool isOtherEmpty)
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories: 1, isOtherEmpty);
        SimulatedSnapshot? files = rig[1].Node.Disk.TakeSnapshot(Folder);
        rig[1].Node.Disk.Restore(Folder, null);
        rig.Start().Await(() => rig.State.Isr.Length == 2);
        rig.Close(1);
        rig[1].Node.Disk.Restore(Folder, files);

        rig.Start(1);

        Assert.Equal(rig.Log(2), rig.Log(1));
        Assert.Contains(rig.FoldersOf(1), static name => name.EndsWith("-stray", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_folder_that_is_put_back_after_a_kill_keeps_a_copy_too(int startsWithoutLeader)
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories: 1);
        SimulatedSnapshot? files = rig[1].Node.Disk.TakeSnapshot(Folder);
        rig[1].Node.Disk.Restore(Folder, null);
        rig.Start().Await(() => rig.State.Isr.Length == 2);
        rig[1].Stop(SimulatedEnd.Kill);
        rig.Await(() => rig.State.Isr.Length == 1);
        rig.Close(2);
        rig[1].Node.Disk.Restore(Folder, files);
        for (int i = 0; i < startsWithoutLeader; i++)
        {
            rig.Start(1);
            rig[1].Stop(SimulatedEnd.Kill);
        }

        rig.Start(2);
        rig.Start(1);
        rig.Await(() => rig.State.Isr.Length == 2);

        Assert.Equal(rig.Log(2), rig.Log(1));
        Assert.Contains(rig.FoldersOf(1), static name => name.EndsWith("-stray", StringComparison.Ordinal));
    }

    [Fact]
    public void A_folder_that_was_absent_after_a_kill_is_recovered_when_it_is_put_back()
    {
        BrokerRig rig = WithLastReplicaOnBroker1(directories: 1);
        rig.Start(1);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig[1].Stop(SimulatedEnd.Kill);
        SimulatedSnapshot? files = rig[1].Node.Disk.TakeSnapshot(Folder);
        rig[1].Node.Disk.Restore(Folder, null);
        rig.Start(1);
        rig.Close(1);
        rig[1].Node.Disk.Restore(Folder, files);

        rig.Start().Await(() => rig.State.Isr.Length == 2);

        Assert.Equal(3, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void Records_that_a_late_mount_hides_are_awaited()
    {
        BrokerRig rig = WithCopyOnEmptyDirectory(out SimulatedSnapshot? disk);
        rig.Close(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        SimulatedSnapshot? hidden = Swap(rig, disk);
        rig.Start(1);
        rig.Start(2);
        Assert.Equal(-1, rig.Leader);
        rig.AwaitLine(1, "was mounted over that directory");

        rig.Close(1);
        Swap(rig, hidden);
        rig.Start(1);
        Assert.Equal(2, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void A_complete_copy_in_another_directory_is_preferred_to_the_log_that_returns()
    {
        BrokerRig rig = new BrokerRig(2, directories: 2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        IReadOnlyList<string> both = rig[1].Directories;
        rig[1].Directories = [both[1]];
        rig.Start(1);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Close(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);

        rig[1].Directories = both;
        rig.Start(1);
        rig.Start(2);

        Assert.Equal(2, rig.Offset(rig.Leader, -1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_directory_is_awaited_that_is_left_out_at_the_first_start_after_Apache_Kafka(bool wasKilled)
    {
        BrokerRig rig = new BrokerRig(2, directories: 2).Start();
        rig.CreateTopic(1, [1, 2], [1, 2]);
        rig.Close(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        IReadOnlyList<string> both = rig[1].Directories;
        both.ToList().ForEach(path => rig[1].Node.Disk.DeleteFile($"{path}/.barnabas-log-dirs"));
        rig.Tree.Delete(ZnodePaths.BrokerDirectories(new BrokerId(1)));
        if (wasKilled)
        {
            // Barnabas ran before Apache Kafka, and knew of no other directory.
            rig[1].Node.Disk.DeleteFile($"{both[1]}/.kafka_cleanshutdown");
            string[] emptied = [".barnabas-log-dirs", "cleaner-offset-checkpoint", "replication-offset-checkpoint"];
            Array.ForEach(
                emptied, name => rig[1].Node.Disk.Open($"{both[1]}/{name}", FileOpening.CreateOrTruncate).Dispose());
        }

        rig[1].Directories = [both[1]];
        rig.Start(2);
        for (int start = 0; start < 2; start++)
        {
            rig.Start(1);
            Assert.Equal(-1, rig.Leader);
            rig.Close(1);
        }

        rig[1].Directories = both;
        rig.Start(1);
        Assert.Equal(1, rig.Offset(rig.Leader, -1));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true, true)]
    [InlineData(false, true, false, true)]
    public void Such_a_directory_is_also_awaited_in_a_migration(
        bool wasKRaft, bool isFirstKRaft, bool isSecondKRaft, bool isKnown = false)
    {
        DualWriteRig rig = new(directories: 2);
        rig.Cluster.CreateTopic(1, [1, 2], [1, 2]);
        rig.Migrate().Stop(1);
        SimulatedBroker broker = rig.Cluster[1];
        IReadOnlyList<string> both = broker.Directories;
        // The metadata log goes to the directory that stays.
        broker.Directories = [both[1], both[0]];
        rig.Start(1, wasKRaft);
        rig.AwaitInSync(2);
        rig.Stop(2);
        rig.Pause();
        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(1));
        rig.Stop(1);
        if (!isKnown)
        {
            both.ToList().ForEach(path => broker.Node.Disk.DeleteFile($"{path}/.barnabas-log-dirs"));
            rig.Cluster.Tree.Delete(ZnodePaths.BrokerDirectories(new BrokerId(1)));
        }

        broker.Directories = [both[1]];
        rig.Start(2);
        foreach (bool inKRaftMode in new[] { isFirstKRaft, isSecondKRaft })
        {
            rig.Start(1, inKRaftMode);
            rig.Pause();
            Assert.False(rig.Partition!.HasLeader);
            rig.Stop(1);
        }

        broker.Directories = [both[1], "/typo"];
        rig.Start(1, isSecondKRaft);
        rig.Pause();
        rig.Stop(1);

        broker.Directories = [both[1], both[0]];
        rig.Start(1, isSecondKRaft);
        Assert.Equal(1, rig.AwaitInSync(2));
    }

    [Fact]
    public void A_log_that_was_out_of_sync_in_such_a_directory_is_not_replaced_by_an_empty_one()
    {
        BrokerRig rig = new BrokerRig(3, directories: 2).Start();
        rig.CreateTopic(1, [1, 2], [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1, 2);
        IReadOnlyList<string> both = rig[1].Directories;
        both.ToList().ForEach(path => rig[1].Node.Disk.DeleteFile($"{path}/.barnabas-log-dirs"));
        rig.Tree.Delete(ZnodePaths.BrokerDirectories(new BrokerId(1)));
        rig[1].Directories = [both[1]];
        rig.Start(1);
        rig.Close(1);

        rig[1].Directories = both;
        rig.Start(1);
        rig.ElectUncleanly();

        Assert.Equal(1, rig.Offset(1, -1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_disk_that_is_awaited_in_dual_write_is_still_awaited_in_KRaft_mode(bool isCreatedInDualWrite)
    {
        DualWriteRig rig = new();
        if (isCreatedInDualWrite)
        {
            rig.Migrate().Cluster.CreateTopic(1, [1, 2]);
        }
        else
        {
            rig.Cluster.CreateTopic(1, [1, 2]);
            rig.Migrate();
        }

        rig.AwaitInSync(2);
        rig.Stop(2);
        rig.Pause();
        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(1));
        rig.Stop(1);
        SimulatedSnapshot? disk = Swap(rig.Cluster, SimulatedSnapshot.Empty);

        rig.Start(2);
        foreach (bool inKRaftMode in new[] { false, true, true })
        {
            rig.Start(1, inKRaftMode);
            rig.Pause();
            Assert.False(rig.Partition!.HasLeader);
            rig.Stop(1);
        }

        Swap(rig.Cluster, disk);
        rig.Start(1, inKRaftMode: true);
        Assert.Equal(1, rig.AwaitInSync(2));
    }

    private static BrokerRig WithLastReplicaOnBroker1(int directories, bool isOtherEmpty = false)
    {
        BrokerRig rig = new BrokerRig(2, directories: directories).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.True(isOtherEmpty || rig.Produce(1) == ErrorCode.None);
        rig.Close(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        return rig;
    }

    private static BrokerRig WithCopyOnEmptyDirectory(out SimulatedSnapshot? disk)
    {
        BrokerRig rig = new BrokerRig(2).Start();
        rig.CreateTopic(1, [1, 2]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        disk = Swap(rig, SimulatedSnapshot.Empty);
        rig.Start(1);
        rig.Await(() => rig.State.Isr.Length == 2);
        return rig;
    }

    private static SimulatedSnapshot? Swap(BrokerRig rig, SimulatedSnapshot? next)
    {
        SimulatedSnapshot? before = rig[1].Node.Disk.TakeSnapshot(Data);
        rig[1].Node.Disk.Restore(Data, next);
        return before;
    }
}
