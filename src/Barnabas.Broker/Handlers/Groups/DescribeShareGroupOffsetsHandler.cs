using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// DescribeShareGroupOffsets (90): the start offsets of share groups (KIP-932), from version 1 with their lag
/// (KIP-1226).
/// </summary>
internal sealed class DescribeShareGroupOffsetsHandler(
    GroupCoordinator groups, GroupSupport support, IPartitionEnds ends)
    : MessageHandler<DescribeShareGroupOffsetsRequest>
{
    public override ApiKey Api => ApiKey.DescribeShareGroupOffsets;

    protected override AccessRule<DescribeShareGroupOffsetsRequest> Requires => ShareGroupAccess.DescribeOffsets;

    protected override bool IsLong(short version, DescribeShareGroupOffsetsRequest message) => true;

    protected override void Handle(Request request, DescribeShareGroupOffsetsRequest message)
    {
        RepeatedNames.Limit(message.Groups, static group => group.GroupId);
        if (support.HasShareGroups)
        {
            groups.DescribeShareGroupOffsets(message, ends, request);
            return;
        }

        var response = new DescribeShareGroupOffsetsResponse();
        message.Groups.ForEach(group =>
            response.Groups.Add(new() { GroupId = group.GroupId, ErrorCode = (short)ErrorCode.UnsupportedVersion }));
        request.Reply(response);
    }
}
