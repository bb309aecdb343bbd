using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>At worst, a storm of rebalances leaves no turn for other work on the coordinators' threads.</summary>
public sealed class BusyCoordinatorTests
{
    private const string Topic = "orders";

    [Fact]
    public void The_ISR_shrinks_and_grows_while_rebalances_wait_for_the_coordinators()
    {
        SimulatedWorld world = new(1);
        SimulatedCluster cluster = new(world, new ClusterLayout(0, 1, 3), new Findings(world));
        ScriptedClient client = new(world);
        cluster.Revive();
        Await(cluster.IsWhole);
        FindCoordinatorRequest find = new() { Key = "group" };
        FindCoordinatorResponse found = null!;
        Await(() => (found = client.Ask<FindCoordinatorResponse>(cluster.Brokers.First(), find, 3)).ErrorCode == 0);
        SimulatedBroker leader = cluster.Brokers.Single(node => node.Id == found.NodeId);
        SimulatedBroker[] followers = [.. cluster.Brokers.Where(node => node != leader).TakeLast(2)];
        client.CreateTopic(leader, Topic, [leader.Id, followers[0].Id, followers[1].Id]);
        world.RunFor(TimeSpan.FromSeconds(7));
        JoinGroupRequest join = new() { GroupId = "group", SessionTimeoutMs = 10_000, ProtocolType = "consumer" };
        join.Protocols.Add(new() { Name = "range" });
        Assert.Equal(ErrorCode.MemberIdRequired, (ErrorCode)client.Ask<JoinGroupResponse>(leader, join, 5).ErrorCode);

        foreach (SimulatedBroker broker in cluster.Brokers)
        {
            broker.Node.BlockAll("coordinator-", TimeSpan.FromDays(1));
        }

        IReactor members = world.AddNode("members").Start().Network.Reactors[0];
        int answered = 0;
        for (int i = 0; i < 100; i++)
        {
            SimulatedClient member = new(members, leader.Address, "member", new Findings(world));
            members.Post(new Turn(() => member.Send<JoinGroupResponse>(join, 5, _ => answered++)));
        }

        followers[1].Node.Pause();
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(2, cluster.Newest(Topic, 0)!.Isr.Length);
        followers[1].Node.Resume();
        Assert.True(world.RunUntil(() => cluster.Newest(Topic, 0)!.Isr.Length == 3, TimeSpan.FromSeconds(10)));
        Assert.Equal(0, answered);

        void Await(Func<bool> condition) => Assert.True(cluster.Settle(condition, "settle"), cluster.Describe());
    }
}
