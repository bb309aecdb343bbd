using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>In dual write, brokers that have run through a restore follow the quorum until their restart.</summary>
public sealed class DualWriteRestoreTests
{
    private readonly DualWriteRig _rig = new();
    private readonly ScriptedClient _client;

    public DualWriteRestoreTests() => _client = new ScriptedClient(_rig.Cluster.World);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_topic_gets_its_configuration_and_outlasts_the_restarts(bool isCreatedDuringOutage)
    {
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        _rig.Migrate().WithTopic().Pause();
        if (isCreatedDuringOutage)
        {
            _rig.Cluster.Ensemble.Stop(0);
            Create("new");
            _rig.Cluster.Ensemble.Start(0);
        }

        Restore(backup);
        if (!isCreatedDuringOutage)
        {
            Create("new");
        }

        _rig.Pause();
        Assert.Equal(ErrorCode.None, _client.Produce(_rig.Cluster[1], "new").Error);
        foreach (int restarted in new[] { 1, 2 })
        {
            Assert.True(LogOf(restarted, "new").AwaitsConfig);
            Assert.Equal(1234, LogOf(restarted, "new").Config.RetentionBytes);
            _rig.Stop(restarted);
            _rig.Pause();
            Assert.Equal(ErrorCode.None, _rig.Cluster.Produce(3 - restarted));
            Assert.Equal(ErrorCode.None, _client.Produce(_rig.Cluster[3 - restarted], "new").Error);
            _rig.Start(restarted);
            Assert.Equal(restarted + 1, _rig.AwaitInSync(2));
            _rig.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        }

        Assert.All(_rig.Cluster.Brokers, broker => Assert.Equal(3, LogOf(broker.Id, "new").LogEndOffset.Value));
        Assert.All(_rig.Cluster.Brokers, broker => Assert.Empty(broker.Problems));
    }

    /// <summary>After a second restore, the tree has the deleted topic when the broker handles the request.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_broker_that_has_missed_a_deletion_gets_the_topic_that_is_created_again(bool isRestoredAgain)
    {
        _rig.WithTopic().Migrate().Pause();
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        Create("later");
        Restore(backup);
        string[] threads = ["reactor", "heartbeat", "metadata", "spare-reactor"];
        Array.ForEach(threads, name => _rig.Cluster[2].Node.BlockAll(name, TimeSpan.FromHours(1)));
        _rig.Cluster.Await(() => _rig.Partition!.Isr.Length == 1);
        _rig.Cluster.Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = [BrokerRig.Topic] }, 4);
        _rig.Pause();
        Create(BrokerRig.Topic);
        Assert.Equal(ErrorCode.None, _rig.Cluster.Produce(1));
        Assert.Equal(ErrorCode.None, _rig.Cluster.Produce(1));
        if (isRestoredAgain)
        {
            // All but that of the ZooKeeper client.
            Array.ForEach(threads[..^1], name => _rig.Cluster[2].Node.BlockAll(name, TimeSpan.Zero));
            _rig.Cluster.Await(() => !_rig.Quorum.Image.Brokers[new BrokerId(2)].Fenced);
            _rig.Pause();
            _rig.Quorum.Stop();
            Restore(backup);
        }

        Array.ForEach(threads, name => _rig.Cluster[2].Node.BlockAll(name, TimeSpan.Zero));
        if (isRestoredAgain)
        {
            _rig.Pause();
            _rig.Quorum.Restart();
        }

        Assert.Equal(2, _rig.AwaitInSync(2));
        _rig.Stop(1);
        Assert.Equal(2, _rig.AwaitInSync(1));
    }

    [Fact]
    public void The_registrations_of_earlier_processes_in_a_backup_do_not_allow_a_rollback()
    {
        _rig.WithTopic().Migrate().Pause();
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        foreach (int broker in new[] { 1, 2 })
        {
            _rig.Stop(broker);
            _rig.Start(broker);
            _rig.AwaitInSync(2);
        }

        Restore(backup);
        _rig.Quorum.Ask(MigrationAction.Rollback);

        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: the rollback found it active, but not");
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: it is not registered in ZooKeeper");
        Assert.All(_rig.Cluster.Brokers, broker => Assert.NotEqual(-1, _rig.Cluster.EpochOf(broker.Id)));
    }

    [Fact]
    public void A_backup_from_an_earlier_attempt_is_overwritten()
    {
        _rig.WithTopic().Pause();
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        _rig.Migrate().Pause();
        SimulatedBroker controller = _rig.Quorum.Controllers[0];
        Assert.True(controller.Close(TimeSpan.FromSeconds(30)));
        Restore(backup);
        MigrationZnode earlier = new(101, 50, 9000, 50) { Id = new Uuid(9, 9), MetadataTimestampMs = 1 };
        _rig.Cluster.Tree.Put(ZnodePaths.Migration, earlier.Encode(), default);
        _rig.Cluster.Tree.Put(ZnodePaths.Controller, new ControllerZnode(new BrokerId(101), 0, 50).Encode(), default);

        controller.Start();

        _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        _rig.Stop(1);
        _rig.Start(1);
        Assert.Equal(1, _rig.AwaitInSync(2));
    }

    /// <summary>It may be about to notice a restore.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rollback_waits_briefly_for_a_broker_that_is_not_connected(bool reconnects)
    {
        _rig.WithTopic().Migrate().Pause();
        _rig.Cluster.Ensemble.Stop(0);
        _rig.Pause();
        _rig.Cluster[2].Node.BlockAll("spare-reactor", TimeSpan.FromHours(1));
        _rig.Cluster.Ensemble.Start(0);
        _rig.Pause();
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite);

        _rig.Quorum.Ask(MigrationAction.Rollback);

        if (reconnects)
        {
            _rig.Cluster[2].Node.BlockAll("spare-reactor", TimeSpan.Zero);
            _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
        }
        else
        {
            _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: the rollback found it active, but not");
        }

        Assert.NotEqual(-1, _rig.Cluster.EpochOf(2));
    }

    [Fact]
    public void A_rollback_needs_the_restarts()
    {
        _rig.WithTopic().Migrate().Pause();
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        Create("later");
        Restore(backup);

        foreach (int broker in new[] { 1, 2 })
        {
            _rig.Quorum.Ask(MigrationAction.Rollback);
            _rig.Quorum.WaitFor(MigrationPhases.DualWrite, $"broker {broker}: the rollback found it active, but not");
            _rig.Stop(broker);
            _rig.Start(broker);
            _rig.AwaitInSync(2);
        }

        _rig.Quorum.Ask(MigrationAction.Rollback);
        _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
    }

    /// <summary>As when the operator deletes <c>/controller</c>, the quorum cannot refuse.</summary>
    [Fact]
    public void A_broker_that_a_controller_in_ZooKeeper_has_replaced_acknowledges_nothing()
    {
        _rig.WithTopic().Migrate().Pause();
        EnsembleBackup backup = _rig.Cluster.Tree.Backup();
        Create("later");
        Restore(backup);
        _rig.Stop(1);
        _rig.Start(1);
        _rig.AwaitInSync(2);
        Assert.Equal(ErrorCode.None, _client.Produce(_rig.Cluster[2], BrokerRig.Topic, acks: 1).Error);

        _rig.Quorum.Stop();
        _rig.Cluster.Tree.Delete(ZnodePaths.Controller);
        _rig.Cluster.Await(() => _rig.Cluster.Leader != 2);
        _rig.Pause();

        Assert.NotEqual(ErrorCode.None, _client.Produce(_rig.Cluster[2], BrokerRig.Topic, acks: 1).Error);
    }

    private PartitionLog LogOf(int broker, string topic) =>
        _rig.Cluster[broker].Gauges.Partitions.Single(partition => partition.Id.Topic == topic).Log;

    private void Create(string name)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = [1, 2] }],
            Configs = [new() { Name = "retention.bytes", Value = "1234" }],
        };
        _rig.Cluster.Ask<CreateTopicsResponse>(1, new CreateTopicsRequest { Topics = [topic], TimeoutMs = 0 }, 7);
        _rig.Pause();
        Assert.True(_rig.Quorum.Image.Topics.TryGet(name, out TopicImage? _));
    }

    private void Restore(EnsembleBackup backup)
    {
        _rig.Cluster.Tree.Restore(backup with { Zxid = _rig.Cluster.Tree.Last.Zxid + (1L << 32) });
        _rig.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.All(_rig.Cluster.Brokers, broker =>
            Assert.Contains(broker.Problems, problem => problem.Contains("ZooKeeper has lost changes")));
    }
}
