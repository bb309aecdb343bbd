using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>The controller takes the configurations from its broker, whose metadata thread a disk can block.</summary>
public sealed class BlockedControllerTests
{
    private readonly BrokerRig _rig = new(3, "unclean.leader.election.enable=true");

    [Theory]
    [InlineData("false", -1)]
    [InlineData("true", 3)]
    public void An_unclean_election_waits_for_a_change_of_the_configuration(string isAllowed, int leader)
    {
        _rig.Start().CreateTopic(1, [2, 3]);
        _rig.Close(3);
        Assert.Equal(ErrorCode.None, _rig.Produce(2));
        _rig[1].Node.BlockAll("metadata", TimeSpan.FromHours(1));
        _rig.Configure($$"""{"version":1,"config":{"unclean.leader.election.enable":"{{isAllowed}}"} }""");

        ReplaceLeaderByStaleReplica();

        Assert.Equal(leader, _rig.Leader);
    }

    [Fact]
    public void And_for_the_configuration_of_a_new_topic()
    {
        _rig.Start();
        _rig[1].Node.BlockAll("metadata", TimeSpan.FromHours(1));
        _rig.Tree.Put(
            ZnodePaths.TopicConfig(BrokerRig.Topic),
            """{"version":1,"config":{"unclean.leader.election.enable":"false"}}""");
        _rig.Tree.Put(ZnodePaths.Topic(BrokerRig.Topic), """{"version":1,"partitions":{"0":[2,3]}}""");
        _rig.World.RunFor(TimeSpan.FromSeconds(2));
        _rig.Close(3);
        Assert.Equal(ErrorCode.None, _rig.Produce(2));

        ReplaceLeaderByStaleReplica();

        Assert.Equal(-1, _rig.Leader);
    }

    private void ReplaceLeaderByStaleReplica()
    {
        _rig[2].Stop(SimulatedEnd.Kill);
        _rig.Start(3);
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal((1, -1), (_rig.Controller, _rig.Leader));

        _rig[1].Node.BlockAll("metadata", TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromSeconds(5));
    }
}
