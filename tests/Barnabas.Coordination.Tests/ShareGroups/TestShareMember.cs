using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>A member of a share group, which remembers what it was told.</summary>
internal sealed class TestShareMember(GroupWorld world, string id, string groupId = "jobs")
{
    public GroupWorld World { get; set; } = world;

    public int Epoch { get; set; }

    public List<TopicIdPartition> Assigned { get; private set; } = [];

    /// <summary>Joins, and sends heartbeats until the partitions are initialized and assigned.</summary>
    public TestShareMember Settle(params string[] topics)
    {
        Assert.Equal(0, Beat(topics).ErrorCode);
        Assert.Equal(0, Beat().ErrorCode);
        return this;
    }

    public ShareGroupHeartbeatResponse Leave()
    {
        Epoch = -1;
        return Beat();
    }

    /// <param name="topics">None for no change.</param>
    public ShareGroupHeartbeatResponse Beat(params string[] topics)
    {
        ShareGroupHeartbeatResponse response = Send(topics).Reply;
        if (response.ErrorCode == 0)
        {
            Epoch = Math.Max(0, response.MemberEpoch);
            Assigned = response.Assignment?.TopicPartitions
                .SelectMany(static topic =>
                    topic.Partitions.Select(partition => new TopicIdPartition(topic.TopicId, partition)))
                .ToList() ?? Assigned;
        }

        return response;
    }

    public Inbox<ShareGroupHeartbeatResponse> Send(params string[] topics) =>
        World.Ask<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
            (request, context, to) => World.Coordinator.ShareGroupHeartbeat(request, context, to),
            new()
            {
                GroupId = groupId,
                MemberId = id,
                MemberEpoch = Epoch,
                SubscribedTopicNames = topics.Length == 0 ? null : [.. topics],
            },
            version: 1);
}
