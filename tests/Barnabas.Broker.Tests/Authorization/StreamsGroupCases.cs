using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The requests about streams groups.</summary>
internal static class StreamsGroupCases
{
    /// <param name="isReal">A new member joins; otherwise the one that <see cref="AclCluster.Fill"/> has made.</param>
    public static IEnumerable<ApiCase> All(bool isReal) =>
    [
        new("StreamsGroupHeartbeat", _ => Joining("sg", isReal ? "other" : "member")),
        new("StreamsGroupDescribe", static _ =>
            new StreamsGroupDescribeRequest { GroupIds = ["sg", "absent"], IncludeAuthorizedOperations = true }),
        new("StreamsGroupTopologyDescriptionUpdate", static _ =>
            new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = "sg", MemberId = "member" }),
    ];

    /// <summary>A member of an application that reads <c>t</c>.</summary>
    public static StreamsGroupHeartbeatRequest Joining(
        string group, string member, params StreamsGroupHeartbeatRequest.TopicInfo[] changelogs) => new()
        {
            GroupId = group,
            MemberId = member,
            ProcessId = member,
            RebalanceTimeoutMs = 900_000,
            Topology = new()
            {
                Subtopologies =
                    [new() { SubtopologyId = "0", SourceTopics = ["t"], StateChangelogTopics = [.. changelogs] }],
            },
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
        };
}
