using Barnabas.Protocol;
using static Barnabas.Coordination.StreamsStatusCode;

namespace Barnabas.Coordination;

/// <summary>Fills the response to a heartbeat of a member that joins or stays.</summary>
/// <param name="Hash">The hash of the plan's topics.</param>
internal sealed record StreamsResponses(
    StreamsMemberChange Change, StreamsProgress Progress, TopologyPlan Plan, long Hash, StreamsGroupConfig Config)
{
    private const short FirstVersionWithMissingTags = 1;

    private StreamsMember Member => Progress.Member;

    public void Fill(StreamsHeartbeatResult result, StreamsGroupHeartbeatRequest request, short apiVersion)
    {
        result.MissingTopics = Plan.MissingTopics;
        result.ConfiguredIntervalMs = Config.HeartbeatIntervalMs;
        StreamsGroupHeartbeatResponse response = result.Response;
        response.MemberId = Member.Id;
        response.MemberEpoch = Member.Epoch;
        response.HeartbeatIntervalMs = IntervalMs();
        response.TaskOffsetIntervalMs = Config.TaskOffsetIntervalMs;
        response.AcceptableRecoveryLag = Config.AcceptableRecoveryLag;
        response.Status =
        [
            .. Conditions(apiVersion).Select(static condition => new StreamsGroupHeartbeatResponse.StatusData
            {
                StatusCode = (sbyte)condition.Code,
                StatusDetail = condition.Detail,
            }),
        ];

        if (request.MemberEpoch != Member.Epoch
            || !Member.Assigned.HasSameTasks(Change.Before.Assigned)
            || MayHaveMissedTasks())
        {
            response.ActiveTasks = Listed(TaskRole.Active);
            response.StandbyTasks = Listed(TaskRole.Standby);
            response.WarmupTasks = Listed(TaskRole.Warmup);
        }

        EndpointTable endpoints = Change.Group.Endpoints;
        response.EndpointInformationEpoch = endpoints.VersionAfter(Change, Member, Hash);
        if (response.EndpointInformationEpoch != request.EndpointInformationEpoch)
        {
            response.PartitionsByUserEndpoint = endpoints.Rows(response.EndpointInformationEpoch, Change, Member, Plan);
        }
    }

    // Apache Kafka sends each assignment once, so a member whose response is lost runs the wrong tasks until the next
    // rebalance. If one is pending, tasks that the member lacks come with its new epoch.
    private bool MayHaveMissedTasks() => Change.Owned is { } owned
        && (!owned.Items.All(Member.Assigned.Contains)
            || (owned.Count < Member.Assigned.Count && !Progress.IsDeferred));

    // Missing source topics do not shorten the interval: nobody is about to create them, and Java's client gives up
    // after a number of intervals.
    private int IntervalMs()
    {
        bool isSettled = (Plan.Problem?.Status == MissingSourceTopics && Member.State == MemberState.Stable)
            || (Member.IsReconciledTo(Progress.GroupEpoch) && Plan.MissingTopics.Count == 0);
        int interval = HeartbeatRules.IntervalMs(Change.Group, Config, isSettled);
        return !isSettled && Progress.InitialDelayMs > 0 ? Math.Min(interval, Progress.InitialDelayMs) : interval;
    }

    private IEnumerable<(StreamsStatusCode Code, string Detail)> Conditions(short apiVersion)
    {
        if (Member.TopologyEpoch < Plan.Topology.Epoch)
        {
            yield return (StaleTopology, $"The member's topology epoch {Member.TopologyEpoch} is behind the group's "
                + $"topology epoch {Plan.Topology.Epoch}.");
        }

        if (Progress.IsDeferred)
        {
            yield return (AssignmentDelayed, "Assignment delayed due to the configured "
                + (Progress.InitialDelayMs > 0 ? "initial rebalance delay." : "assignment interval."));
        }

        if (Plan.Problem is { Status: { } status } problem)
        {
            yield return (status, problem.Detail);
        }

        if (Change.Group.ShutdownRequester is { } requester)
        {
            yield return (ShutdownApplication, $"Streams group member {requester} encountered a fatal error and "
                + "requested a shutdown for the entire application.");
        }

        string[] missing = [.. Config.RackAwareTags.Except(Member.Tags.Select(static tag => tag.Key))];
        if (missing.Length > 0 && apiVersion >= FirstVersionWithMissingTags)
        {
            yield return (MissingClientTags, "Missing required client tags for rack-aware standby assignment: "
                + $"[{string.Join(", ", missing)}]. Configure them via 'client.tag.<tagKey>' in your Streams config.");
        }
    }

    private List<StreamsGroupHeartbeatResponse.TaskIds> Listed(TaskRole role) => Member.Assigned.BySubtopology(
        role,
        static (id, numbers) => new StreamsGroupHeartbeatResponse.TaskIds { SubtopologyId = id, Partitions = numbers });
}
