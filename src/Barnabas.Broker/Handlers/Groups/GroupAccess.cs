using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using static Barnabas.Metadata.AccessOperation;

namespace Barnabas.Broker;

/// <summary>What is required to list, describe and delete groups, and to be a member of a consumer group.</summary>
internal static class GroupAccess
{
    public const string HiddenTopics =
        "The group has described topic(s) that the client is not authorized to describe.";

    public static AccessRule<ListGroupsRequest> ListGroups { get; } = new(
        static (request, _) =>
        {
            if (!request.HoldsOnCluster(Describe))
            {
                request.Amend<ListGroupsResponse>(response =>
                    response.Groups.RemoveAll(group => !request.Sees(Permission.Group(Describe), group.GroupId)));
            }

            return null;
        },
        Permission.Group(Describe),
        Permission.Cluster(Describe));

    public static AccessRule<DescribeGroupsRequest> DescribeGroups { get; } = new(
        static (request, message) => DeniedItems.Refuse(
            request,
            message.Groups,
            group => request.ErrorOf(Permission.Group(Describe), group),
            static (DescribeGroupsResponse response, string group, short error) =>
                response.Groups.Add(new() { GroupId = group, ErrorCode = error })),
        Permission.Group(Describe));

    public static AccessRule<DeleteGroupsRequest> DeleteGroups { get; } = new(
        static (request, message) => DeniedItems.Refuse(
            request,
            message.GroupsNames,
            group => request.ErrorOf(Permission.Group(Delete), group),
            static (DeleteGroupsResponse response, string group, short error) =>
                response.Results.Add(new() { GroupId = group, ErrorCode = error })),
        Permission.Group(Delete));

    /// <summary>The coordinator leaves topics that the member may not describe out of its regular expression.</summary>
    public static AccessRule<ConsumerGroupHeartbeatRequest> ConsumerGroupHeartbeat { get; } = new(
        static (request, message) =>
            ErrorOfHeartbeat(request, message.GroupId, message.SubscribedTopicNames) is var error and not ErrorCode.None
                ? new ConsumerGroupHeartbeatResponse { ErrorCode = (short)error }
                : null,
        Permission.Group(Read),
        Permission.Topic(Describe));

    public static AccessRule<ConsumerGroupDescribeRequest> ConsumerGroupDescribe { get; } = new(
        static (request, message) =>
        {
            request.Amend<ConsumerGroupDescribeResponse>(response =>
                response.Groups = response.Groups.ConvertAll(group => HideIfTopicsAreHidden(request, group)));
            return DeniedItems.Refuse(
                request,
                message.GroupIds,
                group => request.ErrorOf(Permission.Group(Describe), group),
                static (ConsumerGroupDescribeResponse response, string group, short error) =>
                    response.Groups.Add(new() { GroupId = group, ErrorCode = error }));
        },
        Permission.Group(Describe),
        Permission.Topic(Describe));

    public static ErrorCode ErrorOfHeartbeat(Request request, string groupId, List<string>? subscribed)
    {
        if (!request.Allows(Permission.Group(Read), groupId))
        {
            return ErrorCode.GroupAuthorizationFailed;
        }

        bool hasDeniedTopic = subscribed?.Exists(topic => !request.Allows(Permission.Topic(Describe), topic)) == true;
        return hasDeniedTopic ? ErrorCode.TopicAuthorizationFailed : ErrorCode.None;
    }

    private static ConsumerGroupDescribeResponse.DescribedGroup HideIfTopicsAreHidden(
        Request request, ConsumerGroupDescribeResponse.DescribedGroup group) => group.Members
            .SelectMany(static member => member.Assignment.TopicPartitions.Concat(
                member.TargetAssignment.TopicPartitions))
            .Select(static topic => topic.TopicName)
            .Distinct()
            .All(topic => request.Allows(Permission.Topic(Describe), topic))
            ? group
            : new ConsumerGroupDescribeResponse.DescribedGroup
            {
                GroupId = group.GroupId,
                ErrorCode = (short)ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = HiddenTopics,
            };
}
