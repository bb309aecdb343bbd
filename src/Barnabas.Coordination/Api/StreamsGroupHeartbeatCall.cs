using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class StreamsGroupHeartbeatCall(
    int partition,
    StreamsGroupHeartbeatRequest request,
    in RequestContext context,
    IReplyTo<StreamsHeartbeatResult> receiver)
    : EpochHeartbeatCall<StreamsHeartbeatResult>(partition, context, receiver)
{
    private const int TagsMax = 1_000;

    protected override CoordinatorResult Heartbeat(
        GroupShard shard, StreamsHeartbeatResult response, CoordinatorTime now, out GroupRefusal? refusal)
    {
        var records = new List<CoordinatorRecord>();
        refusal = shard.Kinds.Streams.Heartbeats.Heartbeat(request, Context, response, records, now);
        return refusal is null ? CoordinatorResult.Write(records, this) : CoordinatorResult.Nothing;
    }

    protected override StreamsHeartbeatResult Refusal(ErrorCode error, string? message) =>
        new() { Response = new() { ErrorCode = (short)error, ErrorMessage = message } };

    protected override GroupRefusal? Validate()
    {
        bool isJoining = request.MemberEpoch == EpochMember.JoinEpoch;
        string? problem = ValidateSources()
            ?? ValidateMember(request.MemberEpoch)
            ?? (isJoining ? ValidateJoin() : null)
            ?? ValidateTasks()
            ?? ValidateOffsets(request.TaskOffsets)
            ?? ValidateOffsets(request.TaskEndOffsets)
            ?? ValidateTags()
            ?? (isJoining || request.Topology is null ? null : "Topology can only be provided when (re-)joining.");
        return problem is null ? null : new GroupRefusal(ErrorCode.InvalidRequest, problem);
    }

    private string? ValidateSources() =>
        request.Topology?.Subtopologies.Exists(static subtopology => subtopology.SourceTopicRegex.Count > 0) == true
            ? "Regular expressions for source topics are not supported yet."
            : null;

    private string? ValidateMember(int epoch) =>
        IsBlank(request.MemberId) ? "MemberId can't be empty."
        : IsBlank(request.GroupId) ? "GroupId can't be empty."
        : IsBlank(request.InstanceId) ? "InstanceId can't be empty."
        : IsBlank(request.RackId) ? "RackId can't be empty."
        : epoch == EpochMember.AwayEpoch && request.InstanceId is null ? "InstanceId can't be null."
        : epoch < EpochMember.AwayEpoch ? $"MemberEpoch is {epoch}, but must be greater than or equal to -2."
        : null;

    private string? ValidateJoin() =>
        request.RebalanceTimeoutMs == -1 ? "RebalanceTimeoutMs must be provided in first request."
        : request.ActiveTasks is not { Count: 0 } ? "ActiveTasks must be empty when (re-)joining."
        : request.StandbyTasks is not { Count: 0 } ? "StandbyTasks must be empty when (re-)joining."
        : request.WarmupTasks is not { Count: 0 } ? "WarmupTasks must be empty when (re-)joining."
        : request.Topology is null ? "Topology must be non-null when (re-)joining."
        : null;

    private string? ValidateTasks() => (request.ActiveTasks, request.StandbyTasks, request.WarmupTasks) switch
    {
        (null, null, null) => null,
        ({ } active, { } standby, { } warmup) =>
            active.Concat(standby).Concat(warmup).Sum(static id => (long)id.Partitions.Count) > TopologyRules.TasksMax
                ? $"A member can have at most {TopologyRules.TasksMax} tasks."
                : null,
        _ => "If one task-type is non-null, all must be non-null.",
    };

    private static string? ValidateOffsets(List<StreamsGroupHeartbeatRequest.TaskOffset>? offsets)
    {
        if (offsets is null)
        {
            return null;
        }

        var seen = new HashSet<(string, int)>();
        return offsets.Count > TopologyRules.TasksMax ? $"There can be at most {TopologyRules.TasksMax} task offsets."
            : offsets.Find(offset => !seen.Add((offset.SubtopologyId, offset.Partition))) is { } again
                ? $"Task offsets contain a duplicate entry for subtopology {again.SubtopologyId} and partition "
                    + $"{again.Partition}."
            : null;
    }

    private string? ValidateTags() =>
        request.ClientTags is not { } tags ? null
        : tags.Count > TagsMax ? $"There can be at most {TagsMax} client tags."
        : tags.DistinctBy(static tag => tag.Key).Count() < tags.Count ? "Client tags contain a duplicate key."
        : null;
}
