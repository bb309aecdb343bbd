using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class ShareGroupHeartbeatCall(
    int partition,
    ShareGroupHeartbeatRequest request,
    in RequestContext context,
    IShareStatePersister persister,
    IReplyTo<ShareGroupHeartbeatResponse> receiver)
    : EpochHeartbeatCall<ShareGroupHeartbeatResponse>(partition, context, receiver)
{
    /// <summary>The length of a UUID. The leaders of partitions refuse longer ids too.</summary>
    private const int MemberIdLengthMax = 36;

    private ShareStateChange? _change;

    public override void Complete(ErrorCode error, CoordinatorTime now)
    {
        base.Complete(error, now);
        if (_change is not null)
        {
            // The member does not wait for it, and a later heartbeat repeats it if it fails.
            new ShareStateChangeCall(Driver!, Partition, persister, _change, static _ => { }).Complete(error, now);
        }
    }

    protected override CoordinatorResult Heartbeat(
        GroupShard shard, ShareGroupHeartbeatResponse response, CoordinatorTime now, out GroupRefusal? refusal)
    {
        var records = new List<CoordinatorRecord>();
        refusal = shard.Kinds.Shares.Heartbeats.Heartbeat(request, Context, response, records, now, out _change);
        return refusal is null ? CoordinatorResult.Write(records, this) : CoordinatorResult.Nothing;
    }

    protected override ShareGroupHeartbeatResponse Refusal(ErrorCode error, string? message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };

    protected override GroupRefusal? Validate()
    {
        string? problem = request.MemberId.Length is 0 or > MemberIdLengthMax ? "Invalid member id in the request."
            : IsBlank(request.MemberId) ? "MemberId can't be empty."
            : IsBlank(request.GroupId) ? "GroupId can't be empty."
            : IsBlank(request.RackId) ? "RackId can't be empty."
            : request.MemberEpoch < EpochMember.LeaveEpoch ? "MemberEpoch is invalid."
            : request.MemberEpoch == EpochMember.JoinEpoch && request.SubscribedTopicNames is not { Count: > 0 }
                ? "SubscribedTopicNames must be set in first request."
            : null;
        return problem is null ? null : new GroupRefusal(ErrorCode.InvalidRequest, problem);
    }
}
