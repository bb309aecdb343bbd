using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

public sealed class ShareGroupTests(ShareNode shared) : IClassFixture<ShareNode>
{
    private const string Group = "workers";
    private const string Topic = "jobs";

    [Fact]
    public void The_offsets_of_a_group_can_be_deleted_once_its_member_has_left()
    {
        Uuid topic = shared.Node.CreateTopic(Topic);
        shared.Node.FindCoordinator(Group);
        using RawConnection connection = shared.Node.Connect();
        int epoch = 0;
        ShareNode.Await(() =>
        {
            ShareGroupHeartbeatResponse response = Heartbeat(connection, epoch);
            epoch = response.ErrorCode == 0 ? response.MemberEpoch : epoch;
            return response.Assignment is { TopicPartitions.Count: > 0 };
        });

        var member = Assert.Single(Describe(connection).Members);
        var assigned = Assert.Single(member.Assignment.TopicPartitions);
        Assert.Equal(("one", epoch, topic), (member.MemberId, member.MemberEpoch, assigned.TopicId));
        Assert.Equal(ErrorCode.NonEmptyGroup, (ErrorCode)Delete(connection).ErrorCode);
        Assert.Equal(1, TopicsWithOffsets(connection));

        Assert.Equal(0, Heartbeat(connection, epoch: -1).ErrorCode);
        Assert.Equal("Empty", Describe(connection).GroupState);
        Assert.Equal(0, Assert.Single(Delete(connection).Responses).ErrorCode);
        Assert.Equal(0, TopicsWithOffsets(connection));
    }

    private static ShareGroupHeartbeatResponse Heartbeat(RawConnection connection, int epoch)
    {
        ShareGroupHeartbeatRequest request = new()
        {
            GroupId = Group,
            MemberId = "one",
            MemberEpoch = epoch,
            SubscribedTopicNames = epoch == 0 ? [Topic] : null,
        };
        return connection.Ask<ShareGroupHeartbeatResponse>(request, 1);
    }

    private static ShareGroupDescribeResponse.DescribedGroup Describe(RawConnection connection) =>
        connection.Ask<ShareGroupDescribeResponse>(new ShareGroupDescribeRequest { GroupIds = [Group] }, 1).Groups[0];

    private static DeleteShareGroupOffsetsResponse Delete(RawConnection connection)
    {
        DeleteShareGroupOffsetsRequest request = new() { GroupId = Group, Topics = [new() { TopicName = Topic }] };
        return connection.Ask<DeleteShareGroupOffsetsResponse>(request, 0);
    }

    private static int TopicsWithOffsets(RawConnection connection)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [new() { GroupId = Group, Topics = null }] };
        var group = connection.Ask<DescribeShareGroupOffsetsResponse>(request, 1).Groups[0];
        Assert.Equal(0, group.ErrorCode);
        return group.Topics.Count;
    }
}
