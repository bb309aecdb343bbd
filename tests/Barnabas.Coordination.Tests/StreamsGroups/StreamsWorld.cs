using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>A coordinator with the streams group <c>app</c>, which by default assigns without any delay.</summary>
public abstract class StreamsWorld
{
    protected StreamsWorld() => World = new GroupWorld(new GroupCoordinatorOptions { StreamsConfig = _ => Config });

    protected StreamsGroupConfig Config { get; set; } = new() { InitialRebalanceDelayMs = 0, AssignmentIntervalMs = 0 };

    private protected GroupWorld World { get; set; }

    private protected TestGroup Offsets => World.Group(TestStreamsMember.GroupId);

    protected StreamsGroupDescribeResponse.DescribedGroup Describe()
    {
        var inbox = new Inbox<StreamsGroupDescribeResponse>();
        World.Coordinator.DescribeStreamsGroups(new() { GroupIds = [TestStreamsMember.GroupId] }, inbox);
        World.Run();
        return Assert.Single(inbox.Reply.Groups);
    }

    private protected TestStreamsMember Joined(string id, StreamsGroupHeartbeatRequest.TopologyData? topology = null) =>
        Joined(new TestStreamsMember(() => World, id) { Topology = topology ?? TestTopology.Stateful });

    private protected static TestStreamsMember Joined(TestStreamsMember member)
    {
        Assert.Equal(ErrorCode.None, member.Join());
        return member;
    }

    private protected void Settle(params IReadOnlyList<TestStreamsMember> members)
    {
        for (int round = 0; round < 50; round++)
        {
            Assert.All(members, static member => Assert.Equal(ErrorCode.None, member.Beat()));
        }

        Assert.Equal("Stable", Describe().GroupState);
    }

    protected void SetPartitions(string topic, int count)
    {
        World.Topics.Ids.TryAdd(topic, new Uuid(2, World.Topics.Ids.Count));
        World.Topics.Partitions[World.Topics.Ids[topic]] = count;
        World.Coordinator.OnTopicsChanged();
    }
}
