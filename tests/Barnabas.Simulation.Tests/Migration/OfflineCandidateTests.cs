using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// The quorum compares no logs, like Apache Kafka's. Broker 2 has two records. Broker 3 has all six, and is eligible.
/// Broker 1 led last. Its log is offline with five records, and all brokers are stopped.
/// </summary>
public sealed class OfflineCandidateTests
{
    private const string Setting = "unclean.leader.election.enable";

    public enum Fault
    {
        Damaged,
        Outdated,
    }

    public static TheoryData<Fault> Faults => [Fault.Damaged, Fault.Outdated];

    [Theory]
    [MemberData(nameof(Faults))]
    public void It_continues_instead_of_a_replica_that_has_less(Fault fault)
    {
        ModeRig rig = Prepare(fault);
        rig.Start(1);
        Assert.Equal((1, null), (rig.Leader, rig.Served));

        rig.Start(2);

        Assert.Equal((1, (0L, 5L), 2), (rig.Leader, rig.Served, rig.InSync));
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void Without_the_setting_it_waits_and_gives_way_to_an_eligible_replica(Fault fault)
    {
        ModeRig rig = Prepare(fault, allowsLoss: false);
        rig.Start(1);
        rig.Start(2);
        Assert.Null(rig.Served);
        Assert.Single(rig[1].Events, static line => line.Contains($"set {Setting}=true", StringComparison.Ordinal));

        rig.Start(3);

        // A log that ends within a batch has to be repaired, also as a follower.
        Assert.Equal((3, (0L, 6L), fault == Fault.Damaged ? 2 : 3), (rig.Leader, rig.Served, rig.InSync));
    }

    [Theory]
    [InlineData(Fault.Damaged, false)]
    [InlineData(Fault.Damaged, true)]
    [InlineData(Fault.Outdated, false)]
    [InlineData(Fault.Outdated, true)]
    public void The_command_does_not_elect_a_shorter_log_instead(Fault fault, bool isReassigned)
    {
        ModeRig rig = Prepare(fault, allowsLoss: false);
        rig.Start(2);
        if (isReassigned)
        {
            rig.Reassign([1, 2], broker: 2);
        }

        rig.Start(1);
        Assert.Equal((true, null), (rig.IsElectable(1), rig.Served));

        Assert.Contains(rig.TryElectUncleanly(), (ErrorCode[])[ErrorCode.None, ErrorCode.ElectionNotNeeded]);
        rig.Configure(Setting, "true");
        rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal((1, (0L, 5L), 2), (rig.Leader, rig.Served, rig.InSync));
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void It_gives_way_to_a_longer_log_that_is_no_longer_eligible(Fault fault)
    {
        ModeRig rig = Prepare(fault);
        rig.Start(1);
        rig.Configure("min.insync.replicas", "1");
        rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal((1, null), (rig.Leader, rig.Served));

        rig.Start(3);

        Assert.Equal((3, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Fact]
    public void It_waits_while_the_controller_would_elect_the_shorter_of_two_other_logs()
    {
        ModeRig rig = Prepare(Fault.Damaged, allowsLoss: false);
        rig.Start(1);
        rig.Configure("min.insync.replicas", "1");
        rig.Start(2);
        rig.Start(3);
        rig.Configure(Setting, "true");
        rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal((1, null), (rig.Leader, rig.Served));
        Assert.Single(
            rig[1].Events, static line => line.Contains("Stop broker 2 until broker 3", StringComparison.Ordinal));

        rig.Stop(2);

        Assert.Equal((3, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Fact]
    public void It_stays_offline_without_a_leader_while_a_longer_log_can_be_elected()
    {
        ModeRig rig = Prepare(Fault.Damaged, allowsLoss: false);
        rig.Start(1);
        rig.Configure("min.insync.replicas", "1");
        rig.Start(3);
        Assert.Equal(-1, rig.Leader);
        Assert.Contains(rig[1].Events, static line => line.Contains("has at least as much", StringComparison.Ordinal));

        rig.ElectUncleanly();

        Assert.Equal((3, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void It_continues_alone_only_if_the_setting_is_turned_on_while_it_waits(Fault fault)
    {
        ModeRig rig = Prepare(fault);
        rig.Start(1);
        Assert.Equal((1, null), (rig.Leader, rig.Served));
        Assert.Single(rig[1].Events, static line => line.Contains("to true again", StringComparison.Ordinal));

        foreach (string value in (string[])["false", "true"])
        {
            rig.Configure(Setting, value);
            rig.World.RunFor(TimeSpan.FromSeconds(2));
        }

        Assert.Equal((1, (0L, 5L)), (rig.Leader, rig.Served));
    }

    [Fact]
    public void It_does_not_replace_the_records_of_a_later_leader_by_itself()
    {
        ModeRig rig = Prepare(Fault.Damaged);
        rig.Configure("min.insync.replicas", "1");
        rig.Start(2);
        rig.Produce(1);
        rig.Stop(2);
        rig.Start(1);
        rig.Start(2);
        Assert.Equal((1, null), (rig.Leader, rig.Served));
        Assert.Single(rig[1].Events, static line => line.Contains("conflicts with that", StringComparison.Ordinal));

        rig.Stop(1);

        Assert.Equal((2, (0L, 3L)), (rig.Leader, rig.Served));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outdated_folder_is_still_known_as_such_after_it_has_been_the_leader(bool isKilled)
    {
        ModeRig rig = Prepare(Fault.Outdated);
        rig.Start(1);
        (isKilled ? (Action<int>)rig.Kill : rig.Stop)(1);
        rig.Start(1);
        Assert.Equal((1, null), (rig.Leader, rig.Served));
        rig.Stop(1);

        rig.Start(1, ModeRig.Home, ModeRig.Kept);
        rig.Start(2);

        Assert.Equal((1, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Fact]
    public void The_latest_folder_is_trusted_alone_after_a_controlled_shutdown()
    {
        ModeRig rig = Prepare(Fault.Outdated);
        rig.Start(1);
        rig.Stop(1);

        rig.Start(1, ModeRig.Kept);
        rig.Start(2);

        Assert.Equal((1, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outdated_disk_image_is_recognized_a_second_time(bool allowsLoss)
    {
        ModeRig rig = Prepare(Fault.Outdated, allowsLoss);
        SimulatedSnapshot? image = rig[1].Node.Disk.TakeSnapshot(ModeRig.Home);
        rig.Start(1);
        rig.Stop(1);
        rig[1].Node.Disk.Restore(ModeRig.Home, image);

        rig.Start(1);

        Assert.Null(rig.Served);
        rig.Start(3);
        Assert.Equal((0L, 6L), rig.Served);
    }

    [Fact]
    public void A_shutdown_does_not_await_a_controller_that_is_gone()
    {
        ModeRig rig = Prepare(Fault.Outdated);
        rig.Start(1);

        rig.World.Links.Isolate(rig[1].Node);

        Assert.True(rig[1].Close(TimeSpan.FromSeconds(15)));
    }

    [Fact]
    public void It_gives_way_only_by_a_shutdown_while_a_report_could_complete_a_reassignment()
    {
        ModeRig rig = Prepare(Fault.Damaged, allowsLoss: false);
        rig.Start(2);
        rig.Reassign([1, 2], broker: 2);
        rig.Start(1);
        Assert.Single(rig[1].Events, static line => line.Contains("pending reassignment", StringComparison.Ordinal));
        rig.Start(3);
        Assert.Equal((1, null), (rig.Leader, rig.Served));
        Assert.Single(rig[1].Events, static line => line.Contains("Then stop this broker", StringComparison.Ordinal));

        rig.Stop(1);

        Assert.Equal((3, (0L, 6L)), (rig.Leader, rig.Served));
    }

    [Theory]
    [InlineData(Fault.Damaged, true)]
    [InlineData(Fault.Damaged, false)]
    [InlineData(Fault.Outdated, true)]
    public void A_log_that_Kafka_would_refuse_is_electable_only_outside_a_reassignment(Fault fault, bool isReassigned)
    {
        ModeRig rig = Prepare(fault, allowsLoss: false);
        SimulatedDisk disk = rig[1].Node.Disk;
        using (IDiskFile file = disk.Open($"{ModeRig.Home}/t-0/leader-epoch-checkpoint", FileOpening.ReadWrite))
        {
            file.Write(new byte[file.Length], 0);
        }

        rig.Start(2);
        if (isReassigned)
        {
            rig.Reassign([1, 2], broker: 2);
        }

        rig.Start(1);
        Assert.Equal(!isReassigned, rig.IsElectable(1));
        Assert.Equal(isReassigned, rig[1].Events.Any(static line => line.Contains("cancel the reassignment")));

        rig.Start(3);
        Assert.Equal((0L, 6L), rig.Served);
    }

    private static ModeRig Prepare(Fault fault, bool allowsLoss = true)
    {
        ModeRig rig = new(ClusterMode.KRaft, [1, 2, 3]);
        rig.EnableElr();
        rig.Configure("min.insync.replicas", "2");
        rig[1].HasUncleanRecovery = false;
        rig[1].MetadataDirectory = ModeRig.Kept;
        rig.Stop(2);
        rig.Produce(3);
        if (fault == Fault.Outdated)
        {
            // The replica is copied to the other directory.
            rig.Stop(1);
            rig.Start(1, ModeRig.Kept);
        }

        rig.Produce(1);
        rig.Stop(3);
        rig.Stop(1);
        rig.Configure(Setting, $"{allowsLoss}");
        if (fault == Fault.Outdated)
        {
            rig[1].Directories = [ModeRig.Home];
            return rig;
        }

        using IDiskFile log = rig[1].Node.Disk.Open($"{ModeRig.Home}/t-0/{0:D20}.log", FileOpening.ReadWrite);
        log.SetLength(log.Length - 1);
        return rig;
    }
}
