using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A member of a streams group (KIP-1071) with one stateful subtopology, whose changelog the brokers must create. Its
/// partitions are its active tasks (I-115).
/// </summary>
/// <param name="inProcess">Which member of its process has a task, in any role (I-116).</param>
internal sealed class StreamsGroupMember(
    ClusterClient client,
    PartitionOwners owners,
    PartitionOwners inProcess,
    int process,
    string topic,
    SimulatedRandom random,
    Findings findings)
    : EpochGroupMember(client, owners, topic, random, findings)
{
    private const short HeartbeatVersion = 1;

    private List<int> _standby = [];
    private List<TopicIdPartition> _held = [];

    public int StandbyCount => _standby.Count;

    protected override bool HoldsAnything => _held.Count > 0;

    protected override void Send(SimulatedClient coordinator, int epoch, Action<Answer?> then)
    {
        StreamsGroupHeartbeatRequest request = new()
        {
            GroupId = Group,
            MemberId = Id,
            MemberEpoch = epoch,
            RebalanceTimeoutMs = epoch == 0 ? RebalanceTimeoutMs : -1,
            ProcessId = epoch == 0 ? $"process-{process}" : null,
            Topology = epoch == 0 ? Topology() : null,
            ActiveTasks = Listed([.. Assigned.Select(static task => task.Partition)]),
            StandbyTasks = Listed(_standby),
            WarmupTasks = [],
        };
        Client.Ask<StreamsGroupHeartbeatResponse>(coordinator, request, HeartbeatVersion, response =>
        {
            _standby = response?.StandbyTasks?.SelectMany(static ids => ids.Partitions).ToList() ?? _standby;
            then(response is null ? null : new Answer(
                (ErrorCode)response.ErrorCode,
                response.MemberEpoch,
                response.ActiveTasks?.SelectMany(static ids => ids.Partitions).Select(Task)));
        });
    }

    // While streams.version is 0, heartbeats get the first, and commits the second.
    protected override bool IsExpected(ErrorCode error) =>
        base.IsExpected(error) || error is ErrorCode.UnsupportedVersion or ErrorCode.GroupIdNotFound;

    protected override void ReleaseAll()
    {
        base.ReleaseAll();
        _standby = [];
        Hold([]);
    }

    protected override void OnConfirmed(int coordinator, MonotonicTime sentAt)
    {
        Hold([.. Assigned, .. _standby.Select(Task)]);
        _held.ForEach(task => inProcess.Confirm(Id, task, coordinator, sentAt));
    }

    private static TopicIdPartition Task(int partition) => new(Uuid.Zero, partition);

    private static List<StreamsGroupHeartbeatRequest.TaskIds> Listed(List<int> partitions) =>
        partitions.Count == 0 ? [] : [new() { SubtopologyId = "0", Partitions = partitions }];

    private void Hold(List<TopicIdPartition> tasks)
    {
        _held.Except(tasks).ToList().ForEach(task => inProcess.Release(Id, task));
        _held = tasks;
    }

    private StreamsGroupHeartbeatRequest.TopologyData Topology() => new()
    {
        Subtopologies =
        [
            new()
            {
                SubtopologyId = "0",
                SourceTopics = [Topic],
                StateChangelogTopics = [new() { Name = $"{Group}-changelog" }],
            },
        ],
    };
}
