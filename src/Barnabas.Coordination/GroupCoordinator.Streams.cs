using Barnabas.Protocol;

namespace Barnabas.Coordination;

public sealed partial class GroupCoordinator
{
    /// <summary>
    /// StreamsGroupHeartbeat, versions 0 and 1. The caller must have checked a topology with
    /// <see cref="TopologyRules"/>.
    /// </summary>
    public void StreamsGroupHeartbeat(
        StreamsGroupHeartbeatRequest request, in RequestContext context, IReplyTo<StreamsHeartbeatResult> replyTo) =>
        _drivers.Submit(new StreamsGroupHeartbeatCall(PartitionFor(request.GroupId), request, context, replyTo));

    /// <summary>StreamsGroupDescribe, versions 0 and 1.</summary>
    public void DescribeStreamsGroups(
        StreamsGroupDescribeRequest request, IReplyTo<StreamsGroupDescribeResponse> replyTo) => Describe(
        request.GroupIds,
        static response => response.Groups,
        static (shard, groupId) => shard.Kinds.Streams.Queries.Describe(groupId),
        static (groupId, error) => new() { GroupId = groupId, ErrorCode = (short)error },
        replyTo);
}
