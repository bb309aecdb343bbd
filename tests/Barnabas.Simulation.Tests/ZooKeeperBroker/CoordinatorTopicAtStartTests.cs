using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A broker starts before the controller has written all states of a coordinator's topic.</summary>
public sealed class CoordinatorTopicAtStartTests
{
    [Theory]
    [InlineData("__consumer_offsets", 0, false)]
    [InlineData("__consumer_offsets", 0, true)]
    [InlineData("__transaction_state", 1, false)]
    [InlineData("__transaction_state", 1, true)]
    public void Keys_are_spread_over_all_assigned_partitions(string topic, sbyte keyType, bool hasFirstState)
    {
        BrokerRig rig = new BrokerRig(2).Start();
        void Assign(string partitions) => rig.Tree.Put(
            ZnodePaths.Topic(topic),
            $$$"""{"version":3,"topic_id":"{{{new Uuid(7, 7)}}}","partitions":{ {{{partitions}}} }}""");
        if (hasFirstState)
        {
            Assign(""" "0":[1] """);
            rig.World.RunFor(TimeSpan.FromSeconds(3));
        }

        rig.Close(2, 1);
        Assign(""" "0":[1],"1":[2],"2":[2],"3":[2],"4":[2] """);

        rig.Start(1);
        rig.Start(2);

        List<string> keys = ["a", "b", "c", "d", "e", "f"];
        FindCoordinatorRequest request = new() { KeyType = keyType, CoordinatorKeys = keys };
        Assert.Equal(
            keys.Select(static key => GroupPartition.Of(key, 5) == 0 ? 1 : 2),
            rig.Ask<FindCoordinatorResponse>(1, request, 4).Coordinators.Select(static found => found.NodeId));
    }
}
