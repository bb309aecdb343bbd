using Barnabas.Kernel;
using Barnabas.Protocol;
using Reported = Barnabas.Protocol.StreamsGroupHeartbeatRequest.TaskOffset;
using static Barnabas.Protocol.StreamsGroupHeartbeatRequest;

namespace Barnabas.Coordination.Tests;

/// <summary>A member of the streams group <c>app</c>. It takes what it is told, and reports it the next time.</summary>
internal sealed class TestStreamsMember(Func<GroupWorld> world, string id)
{
    public const string GroupId = "app";

    private bool _hasNews;

    public string Id { get; } = id;

    public string? InstanceId { get; init; }

    public string ProcessId { get; init; } = id;

    public Endpoint? Endpoint { get; init; }

    public TopologyData Topology { get; init; } = TestTopology.Stateful;

    public int Epoch { get; private set; }

    public int EndpointEpoch { get; private set; }

    public List<TaskId> Active { get; private set; } = [];

    public List<TaskId> Standby { get; private set; } = [];

    public List<TaskId> Warmup { get; private set; } = [];

    /// <summary>The lag that it reports for its warm-up tasks in each heartbeat; null to report nothing.</summary>
    public long? Lag { get; set; }

    /// <summary>The result of the last heartbeat.</summary>
    public StreamsHeartbeatResult Result { get; private set; } = new();

    public IEnumerable<StreamsStatusCode> Status =>
        Result.Response.Status!.Select(static status => (StreamsStatusCode)status.StatusCode);

    public ErrorCode Join(Action<StreamsGroupHeartbeatRequest>? with = null)
    {
        Drop(0);
        return Beat(request =>
        {
            (request.Topology, request.ProcessId, request.UserEndpoint) = (Topology, ProcessId, Endpoint);
            request.RebalanceTimeoutMs = 20_000;
            with?.Invoke(request);
        });
    }

    public ErrorCode Leave(bool comesBack = false)
    {
        Drop(comesBack ? -2 : -1);
        return Beat();
    }

    /// <param name="isLost">The response does not arrive.</param>
    public ErrorCode Beat(Action<StreamsGroupHeartbeatRequest>? with = null, bool isLost = false, short version = 1)
    {
        var request = new StreamsGroupHeartbeatRequest
        {
            GroupId = GroupId,
            MemberId = Id,
            MemberEpoch = Epoch,
            InstanceId = InstanceId,
            EndpointInformationEpoch = EndpointEpoch,
            ActiveTasks = _hasNews ? Listed(Active) : null,
            StandbyTasks = _hasNews ? Listed(Standby) : null,
            WarmupTasks = _hasNews ? Listed(Warmup) : null,
            TaskOffsets = Lag is null ? null : Offsets(0),
            TaskEndOffsets = Lag is { } lag ? Offsets(lag) : null,
        };
        with?.Invoke(request);
        Result = world().Ask<StreamsGroupHeartbeatRequest, StreamsHeartbeatResult>(
            (asked, context, to) => world().Coordinator.StreamsGroupHeartbeat(asked, context, to), request, version)
            .Reply;
        StreamsGroupHeartbeatResponse response = Result.Response;
        _hasNews = isLost || response.ErrorCode != 0 || response.ActiveTasks is not null;
        if (!isLost && response.ErrorCode == 0)
        {
            (Epoch, EndpointEpoch) = (response.MemberEpoch, response.EndpointInformationEpoch);
            (Active, Standby) = (Read(response.ActiveTasks) ?? Active, Read(response.StandbyTasks) ?? Standby);
            Warmup = Read(response.WarmupTasks) ?? Warmup;
        }

        return (ErrorCode)response.ErrorCode;
    }

    /// <summary>Forgets its tasks, as when it leaves or was fenced.</summary>
    public void Drop(int epoch) => (Epoch, Active, Standby, Warmup, _hasNews) = (epoch, [], [], [], true);

    private List<Reported> Offsets(long offset) =>
        [.. Warmup.Select(task => new Reported { SubtopologyId = "0", Partition = task.Partition, Offset = offset })];

    private static List<TaskIds> Listed(List<TaskId> tasks) =>
        tasks.ConvertAll(
            static task => new TaskIds { SubtopologyId = task.Subtopology, Partitions = [task.Partition] });

    private static List<TaskId>? Read(List<StreamsGroupHeartbeatResponse.TaskIds>? tasks) => tasks?
        .SelectMany(static ids => ids.Partitions, static (one, partition) => new TaskId(one.SubtopologyId, partition))
        .ToList();
}
