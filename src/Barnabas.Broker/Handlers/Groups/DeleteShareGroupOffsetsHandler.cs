using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// DeleteShareGroupOffsets (92): makes a share group without members forget topics (KIP-932).
/// </summary>
internal sealed class DeleteShareGroupOffsetsHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<DeleteShareGroupOffsetsRequest>
{
    public override ApiKey Api => ApiKey.DeleteShareGroupOffsets;

    protected override AccessRule<DeleteShareGroupOffsetsRequest> Requires => ShareGroupAccess.DeleteOffsets;

    protected override void Handle(Request request, DeleteShareGroupOffsetsRequest message)
    {
        if (support.HasShareGroups)
        {
            groups.DeleteShareGroupOffsets(message, request);
        }
        else
        {
            request.Reply(new DeleteShareGroupOffsetsResponse { ErrorCode = (short)ErrorCode.UnsupportedVersion });
        }
    }
}
