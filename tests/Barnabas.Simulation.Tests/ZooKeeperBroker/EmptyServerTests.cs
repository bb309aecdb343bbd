using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>One server of <c>zookeeper.connect</c> has come back empty and standalone.</summary>
public sealed class EmptyServerTests
{
    [Theory]
    [InlineData(12, true)]
    [InlineData(40, false)]
    public void A_broker_returns_to_the_servers_that_have_the_tree(int outageSeconds, bool keepsSession)
    {
        BrokerRig rig = new(1);
        SimulatedEnsemble empty = AddStoppedServer(rig);
        Assert.Equal(ErrorCode.None, rig.Start().CreateTopic(1, [1]));
        long epoch = rig.EpochOf(1);
        empty.Start(0);

        rig.Ensemble.Stop(0);
        rig.World.RunFor(TimeSpan.FromSeconds(outageSeconds));
        rig.Ensemble.Start(0);
        rig.World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal((1, keepsSession), (rig.Controller, rig.EpochOf(1) == epoch));
        Assert.Empty(rig[1].Problems);
    }

    /// <summary>It has had more elections than the ensemble, so it accepts the broker at once.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void Its_higher_zxid_does_not_make_the_ensemble_look_restored(bool isStoppedEarly, bool hasOtherCluster)
    {
        BrokerRig rig = new(1);
        SimulatedEnsemble empty = AddStoppedServer(rig);
        empty.Store.Restore(empty.Store.Backup() with { Zxid = 3L << 32 });
        if (hasOtherCluster)
        {
            empty.Store.Put(ZnodePaths.ClusterId, """{"version":"1","id":"b3RoZXItY2x1c3Rlci1pZA"}""");
            empty.Store.Put(ZnodePaths.BrokerStamp(new BrokerId(1)), "");
        }

        Assert.Equal(ErrorCode.None, rig.Start().CreateTopic(1, [1]));
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        empty.Start(0);

        rig.Ensemble.Stop(0);
        rig.AwaitLine(1, "but ZooKeeper has");
        rig.Ensemble.Start(0);
        if (isStoppedEarly)
        {
            empty.Stop(0);
        }

        rig.World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal(1, rig.Controller);
        Assert.Empty(rig[1].Problems);
    }

    [Fact]
    public void A_leader_that_only_reaches_that_server_acknowledges_nothing_alone()
    {
        BrokerRig rig = new(2);
        SimulatedEnsemble empty = AddStoppedServer(rig);
        Assert.Equal(ErrorCode.None, rig.Start().CreateTopic(1, [1, 2]));
        empty.Start(0);

        rig.World.Links.Cut(rig[1].Node, rig.Ensemble.Machines[0]);
        rig.World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal(2, rig.Leader);
        Assert.NotEqual(ErrorCode.None, new ScriptedClient(rig.World).Produce(rig[1], BrokerRig.Topic, acks: 1).Error);
    }

    [Fact]
    public void A_migrating_controller_returns_to_the_servers_that_have_the_tree()
    {
        MigrationRig rig = new();
        SimulatedEnsemble empty = CreateStoppedServer(rig.World);
        rig.Controllers[0].Quorum += $",{empty.Connect}";
        rig.InDualWrite();
        empty.Start(0);

        rig.Ensemble.Stop(0);
        rig.WaitFor(MigrationPhases.Blocked, "there is no Kafka cluster in this tree");
        rig.Ensemble.Start(0);

        rig.WaitFor(MigrationPhases.DualWrite);
    }

    private static SimulatedEnsemble AddStoppedServer(BrokerRig rig)
    {
        SimulatedEnsemble empty = CreateStoppedServer(rig.World);
        rig[1].Quorum += $",{empty.Connect}";
        return empty;
    }

    private static SimulatedEnsemble CreateStoppedServer(SimulatedWorld world)
    {
        SimulatedEnsemble empty = new(world, servers: 1);
        empty.Stop(0);
        // Simulated ensembles would give out the same session ids.
        for (int session = 0; session < 10; session++)
        {
            empty.Store.Expire(empty.Store.Open(0, [], TimeSpan.FromSeconds(1), new object()));
        }

        return empty;
    }
}
