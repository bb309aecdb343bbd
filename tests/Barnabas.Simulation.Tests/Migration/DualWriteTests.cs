using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>The guards of the other two modes hold for brokers in ZooKeeper mode under the quorum.</summary>
public sealed class DualWriteTests
{
    private const string Data = SimulatedBroker.FirstDirectory;

    [Theory]
    [InlineData("3.9", false)]
    [InlineData("3.9", true)]
    [InlineData("3.6", false)]
    public void After_a_power_failure_the_longest_log_leads(string release, bool isOtherInKRaftMode)
    {
        DualWriteRig rig = new DualWriteRig(release).WithTopic().Migrate();
        rig.AwaitInSync(2);
        SimulatedSnapshot? shorter = rig.Cluster[1].Node.Disk.TakeSnapshot(Data);
        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(rig.Partition!.Leader.Value));
        rig.Cluster[2].Stop(SimulatedEnd.Kill);
        rig.Cluster.Await(() => rig.Partition.Isr.Length == 1);
        rig.Cluster[1].Stop(SimulatedEnd.Kill);
        rig.Cluster[1].Node.Disk.Restore(Data, shorter);

        rig.Start(1);
        rig.Pause();
        Assert.False(rig.Partition.HasLeader);
        rig.Start(2, isOtherInKRaftMode);

        Assert.Equal(2, rig.AwaitInSync(2));
    }

    [Fact]
    public void An_unclean_election_takes_the_last_in_sync_replica_although_its_log_is_unreadable()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        StopInTurn(rig);
        rig.Cluster[1].Start(static seams => seams.Disk.Rename($"{Data}/t-0/00000000000000000000.log", "/segment"));
        rig.Cluster.Await(() => rig.Cluster[1].IsReady);
        rig.Pause();
        Assert.False(rig.Partition!.HasLeader);

        Assert.Equal(ErrorCode.None, rig.ElectUncleanly());

        rig.AwaitInSync(1);
        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(1));
    }

    /// <summary>The quorum notes the directory of a replica that it creates, and the new disk has another id.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_last_in_sync_replica_does_not_lead_from_an_empty_disk(bool isTopicCopied)
    {
        DualWriteRig rig = isTopicCopied
            ? new DualWriteRig().WithTopic().Migrate()
            : new DualWriteRig().Migrate().WithTopic();
        StopInTurn(rig);
        rig.EmptyDisk(1);

        rig.Start(1);
        rig.Pause();
        Assert.False(rig.Partition!.HasLeader);
        rig.Start(2);
        rig.Pause();
        rig.ElectUncleanly();

        Assert.Equal(1, rig.AwaitInSync(2));
        rig.Stop(2);
        Assert.Equal(1, rig.AwaitInSync(1));
    }

    [Fact]
    public void The_operator_can_give_up_a_partition_whose_replicas_are_all_lost()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        StopInTurn(rig);
        rig.EmptyDisk(1);
        rig.EmptyDisk(2);
        rig.Start(1);
        rig.Start(2);
        rig.Pause();
        Assert.False(rig.Partition!.HasLeader);

        Assert.Equal(ErrorCode.None, rig.ElectUncleanly());

        Assert.Equal(0, rig.AwaitInSync(2));
    }

    /// <summary>A broker of Apache Kafka reports no log, so the lost replica stays in the ISR.</summary>
    [Fact]
    public void A_lost_replica_gives_up_the_leadership_where_logs_are_not_compared()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        StopInTurn(rig);
        RegisterApacheKafka(rig, 2);
        rig.EmptyDisk(1);

        rig.Start(1);
        rig.Pause();

        Assert.Equal((false, 1), (rig.Partition!.HasLeader, rig.Partition.Isr.Single().Value));
        rig.Start(2);
        rig.Pause();
        Assert.Equal(ErrorCode.None, rig.ElectUncleanly());
        Assert.Equal(1, rig.AwaitInSync(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_clean_shutdown_the_last_in_sync_replica_leads_alone(bool inKRaftMode)
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        StopInTurn(rig);

        rig.Start(1, inKRaftMode);

        Assert.Equal(1, rig.AwaitInSync(1));
    }

    [Fact]
    public void A_broker_that_was_formatted_during_dual_write_can_return_to_ZooKeeper_mode()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        rig.AwaitInSync(2);
        rig.Stop(2);
        rig.EmptyDisk(2);
        rig.Cluster[2].Format(null);
        rig.Start(2, inKRaftMode: true);
        rig.AwaitInSync(2);
        rig.Stop(2);

        rig.Start(2);

        Assert.Equal(1, rig.AwaitInSync(2));
        Assert.Equal(0, rig.Quorum.Ask(MigrationAction.Rollback).ErrorCode);
        rig.Quorum.WaitFor(MigrationPhases.RolledBack);
    }

    [Fact]
    public void An_ensemble_from_before_the_copy_gets_the_metadata_of_the_quorum()
    {
        DualWriteRig rig = new();
        EnsembleBackup backup = rig.Cluster.Tree.Backup();
        rig.Migrate().WithTopic();

        rig.Cluster.Tree.Restore(backup with { Zxid = rig.Cluster.Tree.Last.Zxid + (1L << 32) });
        rig.Quorum.Until(() => rig.Cluster.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic)) is not null);

        rig.Quorum.AssertSameMetadata();
        foreach (SimulatedBroker broker in rig.Cluster.Brokers)
        {
            rig.Stop(broker.Id);
            rig.Start(broker.Id);
            Assert.Equal(1, rig.AwaitInSync(2));
        }
    }

    [Fact]
    public void No_broker_becomes_the_controller_of_an_ensemble_from_before_the_copy()
    {
        DualWriteRig rig = new();
        EnsembleBackup backup = rig.Cluster.Tree.Backup();
        rig.Migrate().WithTopic();
        rig.Cluster.Close(2, 1);
        rig.Quorum.Stop();
        rig.Cluster.Tree.Restore(backup with { Zxid = rig.Cluster.Tree.Last.Zxid + (1L << 32) });
        rig.Cluster.Tree.Sessions.ToList().ForEach(rig.Cluster.Tree.Expire);

        Array.ForEach(rig.Cluster.Brokers, static broker => broker.Start());
        rig.Pause();

        Assert.Null(rig.Cluster.Tree.Get(ZnodePaths.Controller));
        rig.Quorum.Restart();
        rig.Quorum.AssertSameMetadata();
        Assert.Equal(1, rig.AwaitInSync(2));
    }

    [Fact]
    public void A_broker_without_the_flag_names_the_command_for_a_quorum_that_is_gone()
    {
        DualWriteRig rig = new();
        string original = rig.Cluster[1].Quorum;
        rig.Migrate().Cluster.Close(2, 1);
        rig.Quorum.Stop();
        rig.Cluster[1].Quorum = original;

        rig.Cluster[1].Start();

        rig.Cluster.AwaitLine(1, "rollback --without-quorum");
    }

    [Fact]
    public void A_broker_that_was_down_during_the_rollback_first_advises_to_keep_the_topic_that_is_served()
    {
        DualWriteRig rig = new();
        string original = rig.Cluster[2].Quorum;
        rig.WithTopic().Migrate().AwaitInSync(2);
        rig.Stop(2);
        DeleteTopicsRequest delete = new() { TopicNames = [BrokerRig.Topic], TimeoutMs = 5000 };
        rig.Cluster.Ask<DeleteTopicsResponse>(1, delete, 4);
        rig.Pause();
        Assert.Equal(0, rig.Quorum.Ask(MigrationAction.Rollback).ErrorCode);
        rig.Quorum.WaitFor(MigrationPhases.RolledBack);
        rig.Cluster[2].Quorum = original;
        rig.Cluster.Start(2);

        // No quorum confirms the id of a topic that is created only now.
        Assert.Equal(ErrorCode.None, rig.Cluster.CreateTopic(1, [1, 2]));

        rig.Cluster.AwaitLine(2, "that id. If another broker serves the topic, it was created anew");
    }

    /// <summary>The epoch of the copy is unknown if Apache Kafka has made it.</summary>
    [Fact]
    public void The_quorum_stores_the_epoch_of_each_claim()
    {
        DualWriteRig rig = new DualWriteRig().Migrate();
        int copied = rig.Quorum.Image.Migration.ControllerEpoch;

        rig.Quorum.Restart();
        rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        rig.Pause();

        Assert.Equal(copied + 1, rig.Quorum.Image.Migration.ControllerEpoch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_unclean_election_takes_an_only_replica_each_time_it_is_lost_or_unreadable(bool isLost)
    {
        DualWriteRig rig = new();
        Assert.Equal(ErrorCode.None, rig.Cluster.CreateTopic(1, [1]));
        rig.Migrate().AwaitInSync(1);
        for (int round = 0; round < 2; round++)
        {
            Assert.Equal(ErrorCode.None, rig.Cluster.Produce(1));
            rig.Stop(1);
            if (isLost)
            {
                rig.Cluster[1].Node.Disk.Restore($"{Data}/t-0", null);
            }

            string aside = $"/segment{round}";
            rig.Cluster[1].Start(seams =>
            {
                List<string> names = isLost ? [] : [.. seams.Disk.List($"{Data}/t-0")];
                names.FindAll(static name => name.EndsWith(".log", StringComparison.Ordinal))
                    .ForEach(name => seams.Disk.Rename($"{Data}/t-0/{name}", aside + name));
            });
            rig.Cluster.Await(() => rig.Cluster[1].IsReady);
            rig.Pause();
            rig.Pause();
            Assert.False(rig.Partition!.HasLeader);

            Assert.Equal(ErrorCode.None, rig.ElectUncleanly());

            rig.AwaitInSync(1);
        }

        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(1));
    }

    [Fact]
    public void An_idle_quorum_repairs_a_restored_ensemble_and_names_the_brokers_that_have_left_it()
    {
        DualWriteRig rig = new DualWriteRig().Migrate();
        rig.Pause();
        EnsembleBackup backup = rig.Cluster.Tree.Backup();
        rig.WithTopic().Pause();

        rig.Cluster.Tree.Restore(backup with { Zxid = rig.Cluster.Tree.Last.Zxid + (1L << 32) });

        rig.Quorum.Until(() => rig.Cluster.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic)) is not null);
        rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 1: it is not registered in ZooKeeper");
    }

    /// <summary>The backup calls broker 1 in sync, which lacks a record.</summary>
    [Fact]
    public void A_restored_tree_is_not_copied_before_the_logs_were_compared()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic();
        EnsembleBackup backup = rig.Cluster.Tree.Backup();
        rig.Stop(1);
        rig.Pause();
        Assert.Equal(ErrorCode.None, rig.Cluster.Produce(2));
        rig.Stop(2);
        rig.Cluster.Tree.Restore(backup with { Zxid = rig.Cluster.Tree.Last.Zxid + (1L << 32) });
        rig.Cluster.Tree.Sessions.ToList().ForEach(rig.Cluster.Tree.Expire);
        // A controller that compares no logs, like Apache Kafka's.
        rig.Cluster.Tree.Put(ZnodePaths.Controller, """{"version":2,"brokerid":9,"kraftControllerEpoch":-1}""");
        rig.Quorum.Controllers[0].Start();
        foreach (SimulatedBroker broker in rig.Cluster.Brokers)
        {
            rig.Configure(broker.Id, inKRaftMode: false);
            broker.Start();
        }

        rig.Pause();
        rig.Cluster.Tree.Delete(ZnodePaths.RetentionPaused);
        rig.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(MigrationPhases.Waiting, rig.Quorum.Ask(MigrationAction.Status).MigrationPhase);
        rig.Cluster.Tree.Delete(ZnodePaths.Controller);

        Assert.Equal(2, rig.AwaitInSync(2));
    }

    /// <summary>Leaves broker 1 as the last in-sync replica.</summary>
    private static void StopInTurn(DualWriteRig rig)
    {
        rig.AwaitInSync(2);
        rig.Stop(2);
        rig.AwaitInSync(1);
        rig.Stop(1);
    }

    private static void RegisterApacheKafka(DualWriteRig rig, int id)
    {
        short level = rig.Quorum.Image.Version!.Value.Level;
        BrokerRegistrationRequest request = new()
        {
            BrokerId = id,
            ClusterId = SimulatedBroker.ClusterId,
            IncarnationId = new Uuid(id, 1),
            IsMigratingZkBroker = true,
            LogDirs = [new Uuid(id, 1000)],
            Features =
            [
                new() { Name = MetadataVersion.FeatureName, MinSupportedVersion = level, MaxSupportedVersion = level },
            ],
        };
        while (rig.Quorum.AskOnce<BrokerRegistrationResponse>(request, 4)!.ErrorCode
            == (short)ErrorCode.DuplicateBrokerRegistration)
        {
            rig.Pause();
        }
    }
}
