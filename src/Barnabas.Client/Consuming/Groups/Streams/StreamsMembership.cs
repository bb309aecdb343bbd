using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The state machine of a streams group member (KIP-1071): builds heartbeat requests and applies the responses.
/// </summary>
/// <remarks>
/// The first heartbeat contains the topology, and the coordinator assigns tasks in a response. They are applied during
/// polls. The next heartbeat reports the member's tasks; only then does the coordinator assign the revoked ones to
/// other members.
/// </remarks>
internal sealed class StreamsMembership(ConsumerOptions options, StreamsMember member, string memberId)
    : EpochMembership<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(options, memberId)
{
    private const int UnknownEndpoints = -1;

    /// <summary>
    /// The first version with task offsets. Apache Kafka before 4.4 has these fields in version 0 but rejects members
    /// that set them.
    /// </summary>
    private const short VersionWithOffsets = 1;

    private readonly HashSet<StreamsTaskId> _caughtUp = [];
    private bool _sendTasks;
    private bool _shutdownSent;
    private int _endpointEpoch = UnknownEndpoints;
    private TimeSpan _offsetInterval = TimeSpan.FromMinutes(1);
    private MonotonicTime _offsetsDue;
    private long _acceptableLag;
    private bool _missedResponse;

    /// <inheritdoc/>
    public override ApiKey Api => ApiKey.StreamsGroupHeartbeat;

    /// <summary>The tasks from the coordinator that are not applied yet; null for none.</summary>
    public StreamsTasks? Target { get; private set; }

    /// <summary>What the application knows about the group, or will know after its next poll.</summary>
    public StreamsGroupSnapshot Snapshot { get; private set; } = StreamsGroupSnapshot.None;

    /// <summary>
    /// True after a heartbeat without a response: it may have changed the tasks of this member, and the coordinator
    /// does not repeat them. <see cref="OnDescribed"/> must follow.
    /// </summary>
    public bool MayLackTasks { get; private set; }

    /// <inheritdoc/>
    public override bool CanJoin => true;

    /// <inheritdoc/>
    public override bool IsUrgent => Stage == MembershipStage.NotJoined
        || (Stage == MembershipStage.Member && (_sendTasks || (member.WantsShutdown && !_shutdownSent)));

    /// <inheritdoc/>
    public override bool HasChanges => Target is not null || !ReferenceEquals(Snapshot, member.Snapshot);

    /// <inheritdoc/>
    public override StreamsGroupHeartbeatRequest HeartbeatRequest(MonotonicTime now, short version)
    {
        bool joins = Stage == MembershipStage.NotJoined;
        StreamsTasks? tasks = Stage switch
        {
            MembershipStage.NotJoined => StreamsTasks.None,
            _ when SendsAllFields || _sendTasks => Snapshot.Tasks,
            _ => null,
        };
        StreamsGroupHeartbeatRequest request = new()
        {
            GroupId = Options.GroupId!,
            MemberId = MemberId,
            MemberEpoch = joins ? JoiningEpoch : Identity.Generation,
            EndpointInformationEpoch = _endpointEpoch,
            InstanceId = Options.GroupInstanceId,
            ActiveTasks = GroupBySubtopology(tasks?.Active),
            StandbyTasks = GroupBySubtopology(tasks?.Standby),
            WarmupTasks = GroupBySubtopology(tasks?.Warmup),
            ShutdownApplication = member.WantsShutdown,
        };
        if (joins)
        {
            AddJoinFields(request);
        }

        if (version >= VersionWithOffsets)
        {
            AddOffsets(request, now, joins || SendsAllFields);
        }

        SendsAllFields = false;
        _sendTasks = false;
        _shutdownSent = member.WantsShutdown;
        return request;
    }

    /// <inheritdoc/>
    public override void OnNoResponse()
    {
        base.OnNoResponse();
        _missedResponse = true;
    }

    /// <summary>Compares the tasks of this member with what the coordinator says of them.</summary>
    /// <param name="response">Null if there was none.</param>
    public void OnDescribed(StreamsGroupDescribeResponse? response)
    {
        MayLackTasks = false;
        if (response?.Groups.FirstOrDefault() is not { } group || ((ErrorCode)group.ErrorCode).IsRetriable())
        {
            // To be asked again after the next heartbeat, not with each poll.
            _missedResponse = true;
            return;
        }

        if (Target is null
            && Stage == MembershipStage.Member
            && group.Members.Find(described => described.MemberId == MemberId) is { Assignment: { } assigned })
        {
            StreamsTasks tasks = StreamsGroupReader.TasksOf(assigned);
            Target = tasks.HasSameTasks(Snapshot.Tasks) ? null : tasks;
        }
    }

    /// <inheritdoc/>
    public override StreamsGroupHeartbeatRequest LeaveRequest() => new()
    {
        GroupId = Options.GroupId!,
        MemberId = MemberId,
        MemberEpoch = member.LeavesForGood ? LeavingEpoch : LeaveEpoch,
        InstanceId = Options.GroupInstanceId,
        ShutdownApplication = member.WantsShutdown,
    };

    /// <inheritdoc/>
    public override GroupReaction OnResponse(StreamsGroupHeartbeatResponse response)
    {
        if (response.ErrorCode != 0)
        {
            return OnError((ErrorCode)response.ErrorCode, response.ErrorMessage);
        }

        if (!Accepted(response.MemberEpoch, response.HeartbeatIntervalMs))
        {
            return GroupReaction.Proceed;
        }

        _endpointEpoch = response.EndpointInformationEpoch;
        _offsetInterval = TimeSpan.FromMilliseconds(Math.Max(1, response.TaskOffsetIntervalMs));
        _acceptableLag = Math.Max(response.AcceptableRecoveryLag, response.AcceptableRecoveryLagLegacy);
        if (response.ActiveTasks is not null || response.StandbyTasks is not null || response.WarmupTasks is not null)
        {
            Target = new StreamsTasks(
                Read(response.ActiveTasks), Read(response.StandbyTasks), Read(response.WarmupTasks));
            _missedResponse = false;
        }

        MayLackTasks = _missedResponse;
        _missedResponse = false;

        List<StreamsGroupStatus> statuses = [.. (response.Status ?? []).Select(static status =>
            new StreamsGroupStatus((StreamsGroupStatusCode)status.StatusCode, status.StatusDetail))];
        if (response.PartitionsByUserEndpoint is not null || !statuses.SequenceEqual(Snapshot.Statuses))
        {
            Snapshot = Snapshot with
            {
                Endpoints = response.PartitionsByUserEndpoint is { } endpoints ? [.. endpoints.Select(Read)]
                    : Snapshot.Endpoints,
                Statuses = statuses,
            };
        }

        return GroupReaction.Proceed;
    }

    /// <summary>Call after applying the target assignment.</summary>
    public void TargetApplied(StreamsTasks target)
    {
        Snapshot = Snapshot with { Tasks = target };
        _sendTasks = true;
        if (ReferenceEquals(Target, target))
        {
            Target = null;
        }
    }

    /// <inheritdoc/>
    protected override string DescribeError(ErrorCode error, string message) => error == ErrorCode.UnsupportedVersion
        ? $"group {Options.GroupId} cannot be a streams group: the cluster does not support them (KIP-1071). Apache "
            + $"Kafka does since 4.2, with the feature streams.version at 1. Or use the classic protocol. "
            + $"({message})"
        : base.DescribeError(error, message);

    /// <inheritdoc/>
    protected override void ClearAssignment()
    {
        Target = null;
        Snapshot = StreamsGroupSnapshot.None;
        _endpointEpoch = UnknownEndpoints;
        _caughtUp.Clear();
    }

    private void AddJoinFields(StreamsGroupHeartbeatRequest request)
    {
        request.RackId = Options.Rack;
        request.RebalanceTimeoutMs = (int)Options.PollIntervalMax.TotalMilliseconds;
        request.Topology = StreamsTopologyMessage.Of(member.Subtopologies);
        request.ProcessId = $"{member.Process}";
        request.UserEndpoint = member.Endpoint is { } endpoint
            ? new StreamsGroupHeartbeatRequest.Endpoint { Host = endpoint.Host, Port = (ushort)endpoint.Port }
            : null;
        request.ClientTags = StreamsTopologyMessage.Pairs(member.Tags);
    }

    /// <summary>
    /// Adds task offsets at the configured interval, and immediately when a warm-up task has caught up.
    /// </summary>
    private void AddOffsets(StreamsGroupHeartbeatRequest request, MonotonicTime now, bool isDue)
    {
        IReadOnlyList<StreamsTaskOffset> offsets = member.Offsets();
        foreach (StreamsTaskOffset offset in offsets)
        {
            isDue |= offset.EndOffset - offset.Offset <= _acceptableLag && Snapshot.Tasks.Warmup.Contains(offset.Task)
                && _caughtUp.Add(offset.Task);
        }

        if (isDue || now >= _offsetsDue)
        {
            _offsetsDue = now + _offsetInterval;
            request.TaskOffsets = [.. offsets.Select(static offset => Offset(offset.Task, offset.Offset))];
            request.TaskEndOffsets = [.. offsets.Where(static offset => offset.EndOffset is not null)
                .Select(static offset => Offset(offset.Task, offset.EndOffset!.Value))];
        }
    }

    private static StreamsGroupHeartbeatRequest.TaskOffset Offset(StreamsTaskId task, long offset) =>
        new() { SubtopologyId = task.SubtopologyId, Partition = task.Partition, Offset = offset };

    private static List<StreamsGroupHeartbeatRequest.TaskIds>? GroupBySubtopology(
        IReadOnlyList<StreamsTaskId>? tasks) =>
        tasks is null ? null :
        [
            .. tasks.GroupBy(static task => task.SubtopologyId, StringComparer.Ordinal)
                .Select(static subtopology => new StreamsGroupHeartbeatRequest.TaskIds
                {
                    SubtopologyId = subtopology.Key,
                    Partitions = [.. subtopology.Select(static task => task.Partition)],
                }),
        ];

    private static List<StreamsTaskId> Read(List<StreamsGroupHeartbeatResponse.TaskIds>? tasks) =>
    [
        .. (tasks ?? []).SelectMany(static subtopology =>
            subtopology.Partitions.Select(partition => new StreamsTaskId(subtopology.SubtopologyId, partition))),
    ];

    private static StreamsEndpoint Read(StreamsGroupHeartbeatResponse.EndpointToPartitions endpoint) => new(
        endpoint.UserEndpoint.Host, endpoint.UserEndpoint.Port,
        Read(endpoint.ActivePartitions), Read(endpoint.StandbyPartitions));

    private static List<TopicPartition> Read(List<StreamsGroupHeartbeatResponse.TopicPartition> topics) =>
    [
        .. topics.SelectMany(static topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition))),
    ];
}
