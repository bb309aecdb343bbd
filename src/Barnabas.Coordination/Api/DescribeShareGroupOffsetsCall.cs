using Barnabas.Kernel;
using Barnabas.Protocol;
using DescribedGroup = Barnabas.Protocol.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;

namespace Barnabas.Coordination;

/// <summary>
/// Finds the partitions that DescribeShareGroupOffsets asks for, before <see cref="ShareProgress"/> reads their state.
/// Only a request for all partitions of a group needs its shard.
/// </summary>
internal sealed class DescribeShareGroupOffsetsCall(
    CoordinatorDrivers<GroupShard> drivers,
    int partitions,
    DescribeShareGroupOffsetsRequest request,
    ICoordinatorTopics topics,
    IReplyTo<DescribeShareGroupOffsetsResponse> receiver)
    : GatheringCall<GroupShard, DescribeShareGroupOffsetsResponse>(drivers, receiver, new())
{
    private ICoordinatorTopics Topics => topics;

    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        foreach (DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup requested in request.Groups)
        {
            var group = new DescribedGroup { GroupId = requested.GroupId };
            Response.Groups.Add(group);
            if (requested.Topics is null)
            {
                yield return new AllPart(this, GroupPartition.Of(requested.GroupId, partitions), group);
                continue;
            }

            foreach (DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic topic in requested.Topics)
            {
                topics.TryGetId(topic.TopicName, out Uuid topicId);
                Add(group, topic.TopicName, topicId, topic.Partitions.Distinct());
            }
        }
    }

    private static void Add(DescribedGroup group, string name, Uuid topicId, IEnumerable<int> numbers) =>
        group.Topics.Add(new()
        {
            TopicName = name,
            TopicId = topicId,
            Partitions =
            [
                .. numbers.Select(static number =>
                    new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition
                    {
                        PartitionIndex = number,
                        StartOffset = -1,
                    }),
            ],
        });

    private sealed class AllPart(DescribeShareGroupOffsetsCall whole, int partition, DescribedGroup described)
        : Part(whole, partition)
    {
        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            shard.Groups.TryFind(described.GroupId, out ShareGroup? group);
            foreach ((Uuid topicId, ShareTopic topic) in (group?.Topics ?? ShareTopics.None).Initialized)
            {
                if (whole.Topics.TryGetName(topicId, out string? name))
                {
                    Add(described, name, topicId, topic.Partitions);
                }
            }

            return CoordinatorResult.After(this);
        }

        protected override void Fill(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                described.ErrorCode = (short)error;
                described.Topics.Clear();
            }
        }
    }
}
