using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Dual write with a broker that the quorum has not updated since the copy.</summary>
public sealed class UnreachableBrokerTests
{
    private readonly DualWriteRig _rig = new();

    [Fact]
    public void It_does_not_prevent_a_rollback()
    {
        Assert.Equal(ErrorCode.None, _rig.Cluster.CreateTopic(1, [2]));
        Migrate();

        _rig.Quorum.Ask(MigrationAction.Rollback);

        _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
    }

    [Fact]
    public void A_deletion_that_the_copy_has_ended_prevents_it()
    {
        _rig.Cluster.Tree.Put(ZnodePaths.Topic("old"), """{"version":1,"partitions":{"0":[2,99]}}""");
        _rig.Pause();
        _rig.Cluster.Tree.Put(ZnodePaths.DeleteTopic("old"), "");
        Migrate();

        _rig.Quorum.Ask(MigrationAction.Rollback);

        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: it has not confirmed the deletion");
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "(as of the last attempt to roll back)");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_deletion_the_rollback_waits_until_it_is_reached(bool failsOver)
    {
        Assert.Equal(ErrorCode.None, _rig.Cluster.CreateTopic(1, [2]));
        Migrate();
        DeleteTopicsRequest request = new() { TopicNames = [BrokerRig.Topic] };
        Assert.Equal(0, _rig.Quorum.AskOnce<DeleteTopicsResponse>(request, 5)!.Responses[0].ErrorCode);
        if (failsOver)
        {
            _rig.Quorum.Restart();
            _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
        }

        _rig.Quorum.Ask(MigrationAction.Rollback);
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite, "broker 2: it has not confirmed the deletion");

        _rig.Cluster.World.Links.HealAll();
        _rig.Cluster.World.RunFor(TimeSpan.FromSeconds(40));
        _rig.Quorum.Ask(MigrationAction.Rollback);
        _rig.Quorum.WaitFor(MigrationPhases.RolledBack);
    }

    private void Migrate()
    {
        _rig.Quorum.Controllers.ForEach(static node => node.Start());
        _rig.Stop(2);
        _rig.Start(2);
        _rig.Pause();
        _rig.Stop(1);
        _rig.Cluster.World.Links.Cut(_rig.Quorum.Controllers[0].Node, _rig.Cluster[2].Node);
        _rig.Start(1);
        _rig.Quorum.WaitFor(MigrationPhases.DualWrite);
    }
}
