using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using static Barnabas.Metadata.AccessOperation;

namespace Barnabas.Broker;

/// <summary>What is required to be a member of a streams group, and to describe one.</summary>
internal static class StreamsGroupAccess
{
    /// <summary>The topics are checked by the handler: after their names, and when they must be created.</summary>
    public static AccessRule<StreamsGroupHeartbeatRequest> Heartbeat { get; } = new(
        static (request, message) => request.Allows(Permission.Group(Read), message.GroupId)
            ? null
            : new StreamsGroupHeartbeatResponse { ErrorCode = (short)ErrorCode.GroupAuthorizationFailed },
        Permission.Group(Read),
        Permission.Topic(Describe),
        Permission.Topic(Create),
        Permission.Cluster(Create));

    public static AccessRule<StreamsGroupTopologyDescriptionUpdateRequest> DescriptionUpdate { get; } = new(
        static (request, message) => request.Allows(Permission.Group(Read), message.GroupId)
            ? null
            : new StreamsGroupTopologyDescriptionUpdateResponse
            {
                ErrorCode = (short)ErrorCode.GroupAuthorizationFailed,
            },
        Permission.Group(Read));

    public static AccessRule<StreamsGroupDescribeRequest> DescribeGroups { get; } = new(
        static (request, message) =>
        {
            request.Amend<StreamsGroupDescribeResponse>(response =>
                response.Groups = response.Groups.ConvertAll(group => HideIfTopicsAreHidden(request, group)));
            return DeniedItems.Refuse(
                request,
                message.GroupIds,
                group => request.ErrorOf(Permission.Group(Describe), group),
                static (StreamsGroupDescribeResponse response, string group, short error) =>
                    response.Groups.Add(new() { GroupId = group, ErrorCode = error }));
        },
        Permission.Group(Describe),
        Permission.Topic(Describe));

    public static bool MayDescribe(Request request, IEnumerable<string> topics) =>
        topics.All(topic => request.Allows(Permission.Topic(Describe), topic));

    /// <summary>The given topics that the client may not create.</summary>
    public static List<string> DeniedCreations(Request request, IEnumerable<string> topics) =>
        request.HoldsOnCluster(Create)
            ? []
            : [.. topics.Where(topic => !request.Allows(Permission.Topic(Create), topic))];

    private static StreamsGroupDescribeResponse.DescribedGroup HideIfTopicsAreHidden(
        Request request, StreamsGroupDescribeResponse.DescribedGroup group) => MayDescribe(
            request,
            (group.Topology?.Subtopologies ?? [])
                .SelectMany(static subtopology => subtopology.RepartitionSourceTopics
                    .Concat(subtopology.StateChangelogTopics)
                    .Select(static topic => topic.Name)
                    .Concat(subtopology.SourceTopics)
                    .Concat(subtopology.RepartitionSinkTopics))
                .Distinct())
            ? group
            : new StreamsGroupDescribeResponse.DescribedGroup
            {
                GroupId = group.GroupId,
                ErrorCode = (short)ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = "The described group uses topics that the client is not authorized to describe.",
            };
}
