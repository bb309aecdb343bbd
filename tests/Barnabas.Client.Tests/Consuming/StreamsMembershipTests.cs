using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>The heartbeat requests of a streams group member and how it applies the responses (KIP-1071).</summary>
public sealed class StreamsMembershipTests
{
    private const short Version = 1;

    private static readonly StreamsTaskId First = new("0", 0);
    private static readonly StreamsTaskId Second = new("0", 1);
    private static readonly StreamsTaskId Other = new("1", 1);

    private readonly StreamsMember _member;
    private readonly StreamsMembership _membership;
    private List<StreamsTaskOffset> _offsets = [];
    private MonotonicTime _now = new(1);

    public StreamsMembershipTests()
    {
        _member = new StreamsMember
        {
            Subtopologies = [new StreamsSubtopology("0") { SourceTopics = ["words"] }],
            SubtopologyOf = static _ => "0",
            Process = Guid.Empty,
            Endpoint = ("host", 99),
            Tags = new Dictionary<string, string> { ["zone"] = "a" },
            Offsets = () => _offsets,
        };
        _membership = new StreamsMembership(Options(), _member, "me");
    }

    [Fact]
    public void The_first_heartbeat_contains_the_topology_and_later_ones_only_changes()
    {
        StreamsGroupHeartbeatRequest join = Heartbeat();
        Assert.Equal((0, "words"), (join.MemberEpoch, join.Topology!.Subtopologies[0].SourceTopics[0]));
        Assert.Equal(("host", 99), (join.UserEndpoint!.Host, join.UserEndpoint.Port));
        Assert.Equal("zone", join.ClientTags![0].Key);
        Assert.Empty(join.ActiveTasks!);

        Assert.Equal(GroupReaction.Proceed, _membership.OnResponse(Response(1)));
        StreamsGroupHeartbeatRequest next = Heartbeat();
        Assert.Equal(1, next.MemberEpoch);
        Assert.Null(next.Topology);
        Assert.Null(next.UserEndpoint);
        Assert.Null(next.ActiveTasks);
        Assert.Null(next.TaskOffsets);
    }

    [Fact]
    public void Applied_tasks_are_reported_and_repeated_after_a_lost_response()
    {
        Join(1, active: [First, Other], standby: [Second]);
        Assert.True(_membership.HasChanges);
        Assert.Null(Heartbeat().ActiveTasks);

        ApplyTarget();
        Assert.True(_membership.IsUrgent);
        AssertTasks([First, Other], [Second], Heartbeat());
        Assert.False(_membership.IsUrgent);
        Assert.Null(Heartbeat().ActiveTasks);

        _membership.OnNoResponse();
        AssertTasks([First, Other], [Second], Heartbeat());
    }

    [Fact]
    public void An_error_inside_the_coordinator_is_final_only_if_it_persists()
    {
        for (int attempt = 1; attempt < 5; attempt++)
        {
            Assert.Equal(GroupReaction.Retry, _membership.OnError(ErrorCode.UnknownServerError, null));
        }

        _membership.OnResponse(Response(1));
        Assert.Equal(GroupReaction.Retry, _membership.OnError(ErrorCode.UnknownServerError, null));
        for (int attempt = 2; attempt < 5; attempt++)
        {
            _membership.OnError(ErrorCode.UnknownServerError, null);
        }

        Assert.Equal(GroupReaction.Fail, _membership.OnError(ErrorCode.UnknownServerError, null));
    }

    [Fact]
    public void Tasks_in_a_lost_response_are_found_in_the_description_of_the_group()
    {
        Join(1, active: [First], standby: []);
        ApplyTarget();
        Assert.False(_membership.MayLackTasks);

        Heartbeat();
        _membership.OnNoResponse();
        Heartbeat();
        _membership.OnResponse(Response(2));
        Assert.True(_membership.MayLackTasks);

        // Without an answer, it is asked again only after the next heartbeat.
        _membership.OnDescribed(null);
        Assert.False(_membership.MayLackTasks);
        _membership.OnResponse(Response(2));
        Assert.True(_membership.MayLackTasks);
        _membership.OnDescribed(Description(First, Second));

        Assert.False(_membership.MayLackTasks);
        Assert.Equal([First, Second], _membership.Target!.Active);
        ApplyTarget();
        _membership.OnDescribed(Description(Second, First));
        Assert.Null(_membership.Target);
    }

    [Fact]
    public void A_target_assignment_received_while_another_is_applied_is_applied_next()
    {
        Join(1, active: [First, Second], standby: []);
        StreamsTasks applied = _membership.Target!;
        _membership.OnResponse(Response(2, [First], []));
        _membership.TargetApplied(applied);
        AssertTasks([First, Second], [], Heartbeat());
        Assert.Equal([First], _membership.Target!.Active);
        ApplyTarget();
        AssertTasks([First], [], Heartbeat());
        Assert.Null(_membership.Target);
    }

    [Theory]
    [InlineData(ErrorCode.FencedMemberEpoch)]
    [InlineData(ErrorCode.UnknownMemberId)]
    public void A_removed_member_releases_its_tasks_before_it_rejoins(ErrorCode error)
    {
        Join(3, active: [First], standby: []);
        ApplyTarget();
        _membership.OnResponse(Response(3));
        Assert.Equal(GroupReaction.RejoinAsNew, _membership.OnError(error, null));
        Assert.True(_membership.HeartbeatsSuspended);

        // The coordinator must reject late commits of the removed member.
        Assert.Equal(new GroupIdentity("me", 3), _membership.Identity);
        _membership.PartitionsReleased();
        Assert.False(_membership.HeartbeatsSuspended);
        Assert.True(_membership.IsUrgent);
        StreamsGroupHeartbeatRequest join = Heartbeat();
        Assert.Equal((0, "me"), (join.MemberEpoch, join.MemberId));
        Assert.NotNull(join.Topology);
        AssertTasks([], [], join);
    }

    [Fact]
    public void Other_errors_are_retried_or_fatal()
    {
        Join(1, active: [], standby: []);
        Assert.Equal(GroupReaction.Retry, _membership.OnError(ErrorCode.CoordinatorLoadInProgress, null));
        Assert.Equal(GroupReaction.FindCoordinator, _membership.OnError(ErrorCode.NotCoordinator, null));
        Assert.Equal(MembershipStage.Member, _membership.Stage);
        Assert.Equal(GroupReaction.Fail, _membership.OnError(ErrorCode.InvalidRequest, "Topology updates"));
        Assert.True(_membership.HeartbeatsSuspended);
        Assert.Contains("Topology updates", _membership.Failure!.Message);
    }

    [Fact]
    public void The_error_names_a_cluster_without_streams_groups()
    {
        _membership.OnError(ErrorCode.UnsupportedVersion, "no such request");
        Assert.Contains("does not support them (KIP-1071)", _membership.Failure!.Message);
    }

    [Fact]
    public void A_static_member_leaves_temporarily()
    {
        Assert.Equal(-1, _membership.LeaveRequest().MemberEpoch);
        StreamsMembership other = new(Options() with { GroupInstanceId = "one" }, _member, "me");
        Assert.Equal((-2, "one"), (other.LeaveRequest().MemberEpoch, other.LeaveRequest().InstanceId));

        _member.LeavesForGood = true;
        Assert.Equal((-1, "one"), (other.LeaveRequest().MemberEpoch, other.LeaveRequest().InstanceId));
    }

    [Fact]
    public void Task_offsets_are_sent_on_joining_at_intervals_and_when_a_warmup_task_has_caught_up()
    {
        _offsets = [new StreamsTaskOffset(First, 10, 50)];
        Assert.Equal((10, 50), OffsetsOf(Heartbeat()));
        StreamsGroupHeartbeatResponse response = Response(1, [], []);
        response.WarmupTasks = Tasks([First]);
        _membership.OnResponse(response);
        ApplyTarget();
        Assert.Null(OffsetsOf(Heartbeat()));

        _offsets = [new StreamsTaskOffset(First, 45, 50)];
        Assert.Equal((45, 50), OffsetsOf(Heartbeat()));
        Assert.Null(OffsetsOf(Heartbeat()));

        _now += TimeSpan.FromMilliseconds(response.TaskOffsetIntervalMs);
        Assert.Equal((45, 50), OffsetsOf(Heartbeat()));

        // Apache Kafka 4.3 rejects them.
        _now += TimeSpan.FromMilliseconds(response.TaskOffsetIntervalMs);
        Assert.Null(OffsetsOf(_membership.HeartbeatRequest(_now, version: 0)));
    }

    [Fact]
    public void Endpoints_and_statuses_reach_the_application()
    {
        Join(1, active: [], standby: []);
        StreamsGroupHeartbeatResponse response = Response(1);
        response.EndpointInformationEpoch = 7;
        response.Status = [new() { StatusCode = 1, StatusDetail = "words is missing" }];
        response.PartitionsByUserEndpoint =
        [
            new()
            {
                UserEndpoint = new() { Host = "host", Port = 99 },
                ActivePartitions = [new() { Topic = "words", Partitions = [0, 2] }],
            },
        ];
        _membership.OnResponse(response);
        StreamsGroupSnapshot snapshot = _membership.Snapshot;
        Assert.Equal(new StreamsGroupStatus(StreamsGroupStatusCode.MissingSourceTopics, "words is missing"),
            Assert.Single(snapshot.Statuses));
        Assert.Equal([new("words", 0), new("words", 2)], Assert.Single(snapshot.Endpoints).Active);
        Assert.Equal(7, Heartbeat().EndpointInformationEpoch);

        // Without endpoints in the response the previous ones remain; without a status there is none.
        _membership.OnResponse(Response(1));
        Assert.Single(_membership.Snapshot.Endpoints);
        Assert.Empty(_membership.Snapshot.Statuses);
    }

    [Fact]
    public void A_shutdown_request_is_sent_immediately()
    {
        Join(1, active: [], standby: []);
        ApplyTarget();
        Heartbeat();
        Assert.False(_membership.IsUrgent);
        _member.WantsShutdown = true;
        Assert.True(_membership.IsUrgent);
        Assert.True(Heartbeat().ShutdownApplication);
        Assert.False(_membership.IsUrgent);
    }

    private static ConsumerOptions Options() => new() { BootstrapServers = "none:1", GroupId = "group" };

    private StreamsGroupHeartbeatRequest Heartbeat() => _membership.HeartbeatRequest(_now, Version);

    private void Join(int epoch, StreamsTaskId[] active, StreamsTaskId[] standby)
    {
        Heartbeat();
        _membership.OnResponse(Response(epoch, active, standby));
    }

    private void ApplyTarget() => _membership.TargetApplied(_membership.Target!);

    private static StreamsGroupHeartbeatResponse Response(
        int epoch, StreamsTaskId[]? active = null, StreamsTaskId[]? standby = null) => new()
        {
            MemberEpoch = epoch,
            HeartbeatIntervalMs = 5000,
            TaskOffsetIntervalMs = 60_000,
            AcceptableRecoveryLag = 10,
            ActiveTasks = active is null ? null : Tasks(active),
            StandbyTasks = standby is null ? null : Tasks(standby),
            WarmupTasks = active is null ? null : [],
        };

    private static List<StreamsGroupHeartbeatResponse.TaskIds> Tasks(StreamsTaskId[] tasks) =>
    [
        .. tasks.Select(static task => new StreamsGroupHeartbeatResponse.TaskIds
        {
            SubtopologyId = task.SubtopologyId,
            Partitions = [task.Partition],
        }),
    ];

    private static void AssertTasks(
        StreamsTaskId[] active, StreamsTaskId[] standby, StreamsGroupHeartbeatRequest request)
    {
        Assert.Equal(active, Read(request.ActiveTasks!));
        Assert.Equal(standby, Read(request.StandbyTasks!));

        static IEnumerable<StreamsTaskId> Read(List<StreamsGroupHeartbeatRequest.TaskIds> tasks) => tasks.SelectMany(
            static task => task.Partitions.Select(partition => new StreamsTaskId(task.SubtopologyId, partition)));
    }

    private static (long Offset, long End)? OffsetsOf(StreamsGroupHeartbeatRequest request) =>
        request.TaskOffsets is null ? null : (request.TaskOffsets[0].Offset, request.TaskEndOffsets![0].Offset);

    private static StreamsGroupDescribeResponse Description(params StreamsTaskId[] active) => new()
    {
        Groups =
        [
            new StreamsGroupDescribeResponse.DescribedGroup
            {
                Members =
                [
                    new StreamsGroupDescribeResponse.Member
                    {
                        MemberId = "me",
                        Assignment = new StreamsGroupDescribeResponse.Assignment
                        {
                            ActiveTasks =
                            [
                                .. active.Select(static task => new StreamsGroupDescribeResponse.TaskIds
                                {
                                    SubtopologyId = task.SubtopologyId,
                                    Partitions = [task.Partition],
                                }),
                            ],
                        },
                    },
                ],
            },
        ],
    };
}
