using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The requests about share groups: <c>jobs</c> has a member, and <c>idle</c> only a start offset.</summary>
internal static class ShareGroupCases
{
    public static IEnumerable<ApiCase> All(bool isReal) =>
    [
        new("ShareGroupHeartbeat", _ => Heartbeat("jobs", "other", isReal ? 0 : 5, "t")),
        new("ShareGroupDescribe", static _ =>
            new ShareGroupDescribeRequest { GroupIds = ["jobs", "absent"], IncludeAuthorizedOperations = true }),
        new("DescribeShareGroupOffsets", static _ => Describe("idle", "t", "absent")),
        new("DescribeShareGroupOffsets of all topics", static _ => Describe("idle")),
        new("AlterShareGroupOffsets", _ => Alter("idle", "t", isReal ? 0 : 9, startOffset: 0)),
        new("DeleteShareGroupOffsets", _ => Delete("idle", isReal ? "t" : "absent")),
    ];

    public static void Fill(RawConnection admin)
    {
        AclCluster.Await(() => admin.Ask<ShareGroupHeartbeatResponse>(Heartbeat("jobs", "member", 0, "t"), 1)
            .Assignment?.TopicPartitions.Count > 0);
        AclCluster.Await(() => admin.Ask<AlterShareGroupOffsetsResponse>(Alter("idle", "t", 0, 1), 0).ErrorCode == 0);
        AclCluster.Await(() =>
            admin.Ask<DescribeShareGroupOffsetsResponse>(Describe("idle"), 1).Groups[0].Topics.Count > 0);
    }

    public static ShareGroupHeartbeatRequest Heartbeat(
        string group, string member, int epoch, params string[] topics) =>
        new()
        {
            GroupId = group,
            MemberId = member,
            MemberEpoch = epoch,
            SubscribedTopicNames = topics.Length == 0 ? null : [.. topics],
        };

    /// <param name="topics">None for all of the group.</param>
    public static DescribeShareGroupOffsetsRequest Describe(string group, params string[] topics)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [new() { GroupId = group }] };
        request.Groups[0].Topics = topics.Length == 0 ? null : [];
        Array.ForEach(topics, topic => request.Groups[0].Topics!.Add(new() { TopicName = topic, Partitions = [0] }));
        return request;
    }

    public static AlterShareGroupOffsetsRequest Alter(string group, string topic, int partition, long startOffset) =>
        new()
        {
            GroupId = group,
            Topics =
            [
                new()
                {
                    TopicName = topic,
                    Partitions = [new() { PartitionIndex = partition, StartOffset = startOffset }],
                },
            ],
        };

    public static DeleteShareGroupOffsetsRequest Delete(string group, string topic) =>
        new() { GroupId = group, Topics = [new() { TopicName = topic }] };
}
