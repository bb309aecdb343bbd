using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// AlterShareGroupOffsets (91): sets the start offsets of a share group without members (KIP-932).
/// </summary>
internal sealed class AlterShareGroupOffsetsHandler(GroupCoordinator groups, GroupSupport support)
    : MessageHandler<AlterShareGroupOffsetsRequest>
{
    public override ApiKey Api => ApiKey.AlterShareGroupOffsets;

    protected override AccessRule<AlterShareGroupOffsetsRequest> Requires => ShareGroupAccess.AlterOffsets;

    protected override void Handle(Request request, AlterShareGroupOffsetsRequest message)
    {
        if (support.HasShareGroups)
        {
            groups.AlterShareGroupOffsets(message, request);
        }
        else
        {
            request.Reply(new AlterShareGroupOffsetsResponse { ErrorCode = (short)ErrorCode.UnsupportedVersion });
        }
    }
}
