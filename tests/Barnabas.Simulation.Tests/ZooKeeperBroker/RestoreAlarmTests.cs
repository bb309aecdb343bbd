using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Brokers 1 and 2 run through a restore. Broker 3 is in sync in the backup, but lacks a record.</summary>
public sealed class RestoreAlarmTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly BrokerRig _rig = new BrokerRig(3, "zookeeper.session.timeout.ms=6000\n").Start();

    public RestoreAlarmTests()
    {
        _rig.CreateTopic(1, [1, 3, 2]);
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
    }

    /// <param name="othersMs">When the others find the ensemble again.</param>
    /// <param name="outdatedMs">When broker 3 does.</param>
    [Theory]
    [InlineData(0, 20_000)]
    [InlineData(0, 3000)]
    [InlineData(0, 0)]
    [InlineData(3000, 0)]
    public void A_broker_that_was_cut_off_since_the_backup_does_not_lead(int othersMs, int outdatedMs)
    {
        EnsembleBackup backup = Backup();
        CutOffThird();
        Array.ForEach([1, 2], id => _rig[id].Node.BlockAll("spare-reactor", TimeSpan.FromMilliseconds(othersMs)));
        _rig.Tree.Restore(backup);
        _rig.World.RunFor(TimeSpan.FromMilliseconds(outdatedMs));
        _rig.World.Links.HealAll();

        Assert.False(_rig.World.RunUntil(() => _rig.Leader == 3, Minute));

        _rig.AwaitLine(3, "restored from a backup");
        Assert.All(_rig.Brokers, broker => Assert.Equal(-1, _rig.EpochOf(broker.Id)));
        foreach (SimulatedBroker broker in _rig.Brokers.Reverse())
        {
            _rig.Close(broker.Id);
            _rig.Start(broker.Id);
        }

        _rig.Await(() => _rig.State.Isr.Length == 3);
        Assert.Equal(2, _rig.Offset(_rig.Leader, -1));
    }

    /// <param name="hasStamp">Without one in the backup, the starting broker leaves the alarm to broker 2.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nor_does_it_if_a_starting_broker_notices_first(bool hasStamp)
    {
        EnsembleBackup backup = Backup();
        CutOffThird();
        _rig[1].Stop(SimulatedEnd.Kill);
        _rig[2].Node.BlockAll("spare-reactor", TimeSpan.FromHours(1));
        _rig.Tree.Restore(backup);
        if (!hasStamp)
        {
            _rig.Tree.Delete(ZnodePaths.BrokerStamp(new BrokerId(1)));
        }

        _rig.Start(1);
        if (!hasStamp)
        {
            _rig[2].Node.BlockAll("spare-reactor", TimeSpan.Zero);
        }

        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        _rig.World.Links.HealAll();

        _rig.AwaitLine(3, "restored from a backup");
        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(-1, _rig.EpochOf(3));
        Assert.NotEqual(-1, _rig.EpochOf(1));
    }

    /// <summary>That is Apache Kafka, or has renewed its stamp since a starting broker's announcement.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void If_a_broker_stays_in_the_tree_the_others_first_correct_the_states(bool isApacheKafka)
    {
        if (isApacheKafka)
        {
            _rig.RegisterKafka(9);
            _rig.World.RunFor(TimeSpan.FromSeconds(3));
        }

        EnsembleBackup backup = Backup();
        CutOffThird();
        PartitionStateZnode last = _rig.State;

        _rig.Tree.Restore(backup);
        if (!isApacheKafka)
        {
            string stamp = ZnodePaths.BrokerStamp(new BrokerId(3));
            _rig.Tree.Put(ZnodePaths.Restored, "");
            _rig.Tree.Put(stamp, _rig.Tree.Get(stamp)!.Data, ZnodeMode.Persistent);
        }

        _rig.Await(() => _rig.EpochOf(1) < 0 || _rig.EpochOf(2) < 0);

        Assert.Equal((last.Leader, last.LeaderEpoch), (_rig.State.Leader, _rig.State.LeaderEpoch));
        Assert.Equal([1, 2], _rig.State.Isr.Select(static id => id.Value));
        Assert.True(HasLogged("Updated the partition states"));
    }

    [Fact]
    public void Brokers_that_cannot_delete_the_stamps_say_so_and_stay_registered()
    {
        string obstacle = $"{ZnodePaths.BrokerStamp(new BrokerId(3))}/child";
        _rig.Tree.Put(obstacle, "");
        EnsembleBackup backup = Backup();
        CutOffThird();

        _rig.Tree.Restore(backup);
        _rig.World.RunFor(Minute);

        _rig.AwaitLine(1, "cannot be notified that ZooKeeper has lost changes");
        Assert.NotEqual(-1, _rig.EpochOf(1));
        _rig.Tree.Delete(obstacle);
        _rig.Await(() => _rig.EpochOf(1) < 0);
        Assert.True(HasLogged("Deleted the stamps"));
    }

    [Fact]
    public void A_broker_that_notices_late_does_not_alarm_those_that_were_restarted()
    {
        EnsembleBackup backup = Backup();
        CutOffThird();
        _rig[3].Stop(SimulatedEnd.Kill);
        _rig[2].Node.BlockAll("spare-reactor", TimeSpan.FromHours(1));
        _rig.Tree.Restore(backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        _rig.Close(1);
        _rig.Start(1);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));

        _rig[2].Node.BlockAll("spare-reactor", TimeSpan.Zero);
        _rig.AwaitLine(2, "restored from a backup");
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.NotEqual(-1, _rig.EpochOf(1));
    }

    /// <summary>The disk is from before an earlier restore, after which the zxids began lower.</summary>
    [Fact]
    public void An_old_disk_alarms_nobody()
    {
        const string File = $"{SimulatedBroker.FirstDirectory}/.barnabas-zookeeper-stamp";
        _rig.Close(3);
        _rig.World.Links.Cut(_rig[2].Node, _rig.Ensemble.Machines[0]);

        _rig[3].Start(seams =>
        {
            using IDiskFile file = seams.Disk.Open(File, FileOpening.CreateOrKeep);
            file.SetLength(0);
            file.Write("4000000000\nsequence 1\n"u8, 0);
        });
        _rig.AwaitLine(3, "restored from a backup");
        _rig.World.RunFor(TimeSpan.FromSeconds(2));

        Assert.NotNull(_rig.Tree.Get(ZnodePaths.BrokerStamp(new BrokerId(2))));
    }

    [Fact]
    public void An_empty_ensemble_elects_nobody_so_the_leader_needs_no_followers()
    {
        _rig.Tree.Restore(new BrokerRig(0).Tree.Backup());
        _rig.AwaitLine(1, "ZooKeeper has no cluster");
        _rig[3].Stop(SimulatedEnd.Kill);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(ErrorCode.None, new ScriptedClient(_rig.World).Produce(_rig[1], BrokerRig.Topic, acks: 1).Error);
    }

    /// <summary>A replicated ensemble begins a new epoch, so its zxids are higher than all before.</summary>
    private EnsembleBackup Backup() => _rig.Tree.Backup() with { Zxid = 1L << 32 };

    private bool HasLogged(string text) =>
        _rig.Brokers.SelectMany(static broker => broker.Events).Any(line => line.Contains(text));

    private void CutOffThird()
    {
        _rig.World.Links.Isolate(_rig[3].Node);
        _rig.Await(() => _rig.State.Isr.Length == 2);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
    }
}
