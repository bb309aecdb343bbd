using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A restore of ZooKeeper in a cluster whose brokers were Apache Kafka (I-78).</summary>
public sealed class RestoreMarkTests
{
    private readonly BrokerRig _rig = new BrokerRig(2).Start();

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(1, 2)]
    public void The_leader_of_the_backup_does_not_win_without_the_later_records(int first, int marks)
    {
        _rig.CreateTopic(1, [1, 2]);
        Produce(1);
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.Close(1);
        Produce(2);
        Restore(backup, running: [2]);
        if (marks > 1)
        {
            RestoreCommand.Mark(_rig.World, _rig.Tree);
        }

        Assert.Equal((-1, 0), (_rig.Leader, _rig.State.Isr.Length));
        Assert.Equal([1, 2], _rig.State.Outdated!.Isr.Select(static id => id.Value));
        _rig.Start(first);
        Assert.Equal(-1, _rig.Leader);
        _rig.Start(3 - first);

        Assert.Equal((2, 2), (_rig.State.Isr.Length, _rig.Offset(_rig.Leader, -1)));
        Assert.NotNull(_rig.Tree.Get(ZnodePaths.RetentionPaused));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_only_replica_leads_again(bool isResumed)
    {
        _rig.CreateTopic(1, [2]);
        Produce(2);
        Restore(_rig.Tree.Backup(), running: [2, 1]);
        if (isResumed)
        {
            _rig.Start(1);
            _rig.Tree.Delete(ZnodePaths.RetentionPaused);
        }

        _rig.Start(2);

        Assert.Equal((2, 1), (_rig.Leader, _rig.Offset(2, -1)));
        // Clients have seen the lost epochs, and would ignore this leader.
        Assert.True(_rig.State.LeaderEpoch.Value >= 100_000);
    }

    [Fact]
    public void An_only_replica_leads_again_although_Apache_Kafka_was_the_first_controller()
    {
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Restore(rig.Tree.Backup(), [1]);
        RestoreCommand.Mark(rig.World, rig.Tree);
        ScriptedController kafka = new(rig)
        {
            TopicId = TopicZnode.Decode("", rig.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic))!.Data).Value!.TopicId,
            LeaderEpoch = rig.State.LeaderEpoch.Value - 1,
        };
        kafka.Elect(-1);
        rig.World.RunFor(TimeSpan.FromSeconds(3));

        rig.Tree.Delete(ZnodePaths.Controller);

        rig.Await(() => rig.Leader == 1);
    }

    [Fact]
    public void A_log_that_the_backup_does_not_know_is_reported()
    {
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.CreateTopic(1, [2]);
        Produce(2);
        Restore(backup, running: [2, 1]);

        _rig.Start(2);

        _rig.AwaitLine(2, "does not assign them to this broker");
    }

    [Fact]
    public void A_deletion_in_the_backup_is_not_carried_out()
    {
        _rig.CreateTopic(1, [1, 2]);
        Produce(1);
        _rig.Close(2, 1);
        _rig.Tree.Put(ZnodePaths.DeleteTopic(BrokerRig.Topic), "");
        Restore(_rig.Tree.Backup(), running: []);

        _rig.Start(1);
        _rig.Start(2);

        Assert.Equal(1, _rig.Offset(_rig.Leader, -1));
    }

    [Fact]
    public void A_broker_that_starts_after_the_pause_pauses_again_and_reports_its_logs()
    {
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.CreateTopic(1, [2]);
        Produce(2);
        Restore(backup, running: [2, 1]);
        _rig.Start(1);
        _rig.Tree.Delete(ZnodePaths.RetentionPaused);

        _rig.Start(2);

        Assert.NotNull(_rig.Tree.Get(ZnodePaths.RetentionPaused));
        _rig.AwaitLine(2, "does not assign them to this broker");
    }

    /// <summary>A broker without a stamp may have joined as Apache Kafka since the restore.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_the_pause_no_state_is_discarded_for_the_mark(bool hasStamp)
    {
        _rig.CreateTopic(1, [1, 2]);
        Produce(1);
        Restore(_rig.Tree.Backup(), running: [2, 1]);
        _rig.Start();
        _rig.Await(() => _rig.State.Isr.Length == 2);
        _rig.Tree.Delete(ZnodePaths.RetentionPaused);
        _rig.Close(2);
        AsApacheKafka.Disguise(_rig[2]);
        if (!hasStamp)
        {
            _rig.Tree.Delete(ZnodePaths.BrokerStamp(new BrokerId(2)));
        }

        _rig.Start(2);

        Assert.InRange(_rig.State.LeaderEpoch.Value, 100_000, 199_999);
        Assert.Equal(hasStamp, _rig.Tree.Get(ZnodePaths.RetentionPaused) is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Retention_is_paused_wherever_the_command_is_interrupted(bool wasPaused)
    {
        _rig.CreateTopic(1, [1, 2]);
        _rig.Close(2, 1);
        if (wasPaused)
        {
            RestoreCommand.Mark(_rig.World, _rig.Tree);
        }

        Assert.All(RestoreCommand.Plan(_rig.World, _rig.Tree), multi =>
        {
            Assert.True(_rig.Tree.Write(0, multi)[^1].IsOk);
            Assert.NotNull(_rig.Tree.Get(ZnodePaths.RetentionPaused));
        });
        Assert.True(RestoreMark.IsInForce(_rig.Tree.ToTree()));
    }

    [Fact]
    public void The_producer_ids_since_the_backup_are_skipped()
    {
        _rig.Close(2, 1);
        _rig.Tree.Put(ZnodePaths.ProducerIdBlock, """{"version":1,"broker":1,"block_start":"0","block_end":"999"}""");
        long unused = ProducerIdBlockZnode.UnusedAt(_rig.NowMs);

        RestoreCommand.Mark(_rig.World, _rig.Tree);

        byte[]? block = _rig.Tree.Get(ZnodePaths.ProducerIdBlock)!.Data;
        Assert.InRange(ProducerIdBlockZnode.Decode(block).Value!.NextProducerId, Math.Max(unused, 1001), long.MaxValue);
    }

    [Fact]
    public void Nothing_is_written_after_a_broker_has_become_the_controller()
    {
        _rig.CreateTopic(1, [1, 2]);
        _rig.Close(2, 1);
        List<List<ZnodeOperation>> multis = RestoreCommand.Plan(_rig.World, _rig.Tree);
        _rig.Start(1);

        Assert.All(multis, multi => Assert.False(_rig.Tree.Write(0, multi)[^1].IsOk));
    }

    private void Produce(int broker)
    {
        _rig.Await(() => _rig.Leader == broker);
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, _rig.Produce(broker));
    }

    private void Restore(EnsembleBackup backup, int[] running)
    {
        _rig.Restore(backup, running);
        Array.ForEach(_rig.Brokers, AsApacheKafka.Disguise);
        RestoreCommand.Mark(_rig.World, _rig.Tree);
    }
}
