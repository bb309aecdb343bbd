using Barnabas.Kernel;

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

    private static SimulatedEnsemble AddStoppedServer(BrokerRig rig)
    {
        SimulatedEnsemble empty = new(rig.World, servers: 1);
        empty.Stop(0);
        // Simulated ensembles would give out the same session ids.
        for (int session = 0; session < 10; session++)
        {
            empty.Store.Expire(empty.Store.Open(0, [], TimeSpan.FromSeconds(1), new object()));
        }

        rig[1].Quorum += $",{empty.Connect}";
        return empty;
    }
}
