using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class ConsumerGroupHeartbeatCall(
    int partition,
    ConsumerGroupHeartbeatRequest request,
    in RequestContext context,
    GroupCoordinatorOptions options,
    IReplyTo<ConsumerGroupHeartbeatResponse> receiver)
    : EpochHeartbeatCall<ConsumerGroupHeartbeatResponse>(partition, context, receiver)
{
    /// <summary>From this version on, clients generate their member id (KIP-1082).</summary>
    private const short FirstVersionWithOwnId = 1;

    protected override CoordinatorResult Heartbeat(
        GroupShard shard, ConsumerGroupHeartbeatResponse response, CoordinatorTime now, out GroupRefusal? refusal) =>
        shard.Kinds.Consumers.Heartbeats.Heartbeat(request, Context, response, this, now, out refusal);

    protected override ConsumerGroupHeartbeatResponse Refusal(ErrorCode error, string? message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };

    protected override GroupRefusal? Validate()
    {
        int epoch = request.MemberEpoch;
        bool needsId = Context.ApiVersion >= FirstVersionWithOwnId || epoch is > 0 or -1;
        string? problem = needsId && string.IsNullOrWhiteSpace(request.MemberId) ? "MemberId can't be empty."
            : string.IsNullOrWhiteSpace(request.GroupId) ? "GroupId can't be empty."
            : IsBlank(request.InstanceId) ? "InstanceId can't be empty."
            : IsBlank(request.RackId) ? "RackId can't be empty."
            : epoch == 0 ? ValidateJoin()
            : epoch == EpochMember.AwayEpoch && request.InstanceId is null ? "InstanceId can't be null."
            : epoch < EpochMember.AwayEpoch ? "MemberEpoch is invalid."
            : null;
        if (problem is not null)
        {
            return new GroupRefusal(ErrorCode.InvalidRequest, problem);
        }

        return request.ServerAssignor is null || options.ConsumerAssignors.Contains(request.ServerAssignor)
            ? null
            : new GroupRefusal(
                ErrorCode.UnsupportedAssignor,
                $"ServerAssignor {request.ServerAssignor} is not supported. Supported assignors: "
                + $"{string.Join(", ", options.ConsumerAssignors)}.");
    }

    private string? ValidateJoin() =>
        request.RebalanceTimeoutMs == -1 ? "RebalanceTimeoutMs must be provided in first request."
        : request.TopicPartitions is not { Count: 0 } ? "TopicPartitions must be empty when (re-)joining."
        : request.SubscribedTopicNames is null && request.SubscribedTopicRegex is null
            ? "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
        : null;
}
