using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The APIs of share groups (KIP-932).</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>ShareGroupHeartbeat, version 1.</summary>
    public void ShareGroupHeartbeat(
        ShareGroupHeartbeatRequest request, in RequestContext context, IReplyTo<ShareGroupHeartbeatResponse> replyTo) =>
        _drivers.Submit(
            new ShareGroupHeartbeatCall(PartitionFor(request.GroupId), request, context, _shareState, replyTo));

    /// <summary>ShareGroupDescribe, version 1.</summary>
    public void DescribeShareGroups(ShareGroupDescribeRequest request, IReplyTo<ShareGroupDescribeResponse> replyTo) =>
        Describe(
            request.GroupIds,
            static response => response.Groups,
            static (shard, groupId) => shard.Kinds.Shares.Queries.Describe(groupId),
            static (groupId, error) => new() { GroupId = groupId, ErrorCode = (short)error },
            replyTo);

    /// <summary>DescribeShareGroupOffsets, versions 0 and 1. The response comes on any thread.</summary>
    public void DescribeShareGroupOffsets(
        DescribeShareGroupOffsetsRequest request,
        IPartitionEnds ends,
        IReplyTo<DescribeShareGroupOffsetsResponse> replyTo) =>
        new DescribeShareGroupOffsetsCall(
            _drivers, PartitionCount, request, _topics, new ShareProgress(_topics, _shareState, ends, replyTo))
            .Submit();

    /// <summary>AlterShareGroupOffsets, version 0.</summary>
    public void AlterShareGroupOffsets(
        AlterShareGroupOffsetsRequest request, IReplyTo<AlterShareGroupOffsetsResponse> replyTo) =>
        _drivers.Submit(new AlterShareGroupOffsetsCall(PartitionFor(request.GroupId), request, _shareState, replyTo));

    /// <summary>DeleteShareGroupOffsets, version 0.</summary>
    public void DeleteShareGroupOffsets(
        DeleteShareGroupOffsetsRequest request, IReplyTo<DeleteShareGroupOffsetsResponse> replyTo) =>
        _drivers.Submit(new DeleteShareGroupOffsetsCall(PartitionFor(request.GroupId), request, _shareState, replyTo));
}
