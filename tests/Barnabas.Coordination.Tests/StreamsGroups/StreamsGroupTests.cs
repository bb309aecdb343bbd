using Barnabas.Kernel;
using Barnabas.Protocol;
using static Barnabas.Coordination.StreamsStatusCode;
using static Barnabas.Coordination.Tests.TestTopology;

namespace Barnabas.Coordination.Tests;

public class StreamsGroupTests : StreamsWorld
{
    [Fact]
    public void A_task_moves_when_its_owner_has_given_it_up_and_the_waiting_member_asks_more_often()
    {
        TestStreamsMember a = Joined("a");
        Assert.Equal((2, 12, 5000), (a.Epoch, a.Active.Count, a.Result.Response.HeartbeatIntervalMs));

        TestStreamsMember b = Joined("b");
        Assert.Equal((3, 0, 500), (b.Epoch, b.Active.Count, b.Result.Response.HeartbeatIntervalMs));
        a.Beat();
        b.Beat();
        Assert.Equal((2, 6, 0, "Reconciling"), (a.Epoch, a.Active.Count, b.Active.Count, Describe().GroupState));

        a.Beat();
        b.Beat();
        Assert.Equal((3, 12, "Stable"), (a.Epoch, a.Active.Union(b.Active).Count(), Describe().GroupState));
        Assert.Equal("member b joined", Describe().LastRebalanceReason);
    }

    [Fact]
    public void A_standby_is_kept_until_it_becomes_active_and_an_active_task_becomes_a_standby_at_once()
    {
        Config = Config with { StandbyReplicas = 1 };
        TestStreamsMember a = Joined("a");
        TestStreamsMember b = Joined("b");
        a.Beat();
        Assert.Equal((6, 6), (a.Active.Count, a.Standby.Count));
        Settle(a, b);

        a.Leave();
        b.Beat();

        Assert.Equal((12, 0), (b.Active.Count, b.Standby.Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void With_warmups_a_task_moves_when_its_next_owner_has_caught_up(int standbys)
    {
        Config = Config with { WarmupReplicas = 2, StandbyReplicas = standbys };
        TestStreamsMember a = Joined("a");
        TestStreamsMember b = Joined(new TestStreamsMember(() => World, "b") { Lag = 10_001 });
        Settle(a, b);
        Assert.Equal((12, 2, 10 * standbys), (a.Active.Count, b.Warmup.Count, b.Standby.Count));
        List<TaskId> first = b.Warmup;

        b.Lag = 10_000;
        b.Beat();
        b.Lag = 10_001;
        Settle(a, b);
        Assert.Equal(first, b.Active);
        Assert.Equal("a warm-up task of member b has caught up", Describe().LastRebalanceReason);

        b.Lag = 0;
        Settle(a, b);
        Assert.Equal((6, 6, 0, 6 * standbys), (a.Active.Count, b.Active.Count, b.Warmup.Count, b.Standby.Count));
    }

    [Fact]
    public void A_warmup_task_that_is_never_reported_does_not_keep_the_group_unbalanced()
    {
        Config = Config with { WarmupReplicas = 6, TaskOffsetIntervalMs = 15_000 };
        TestStreamsMember a = Joined("a");
        TestStreamsMember b = Joined(new TestStreamsMember(() => World, "b") { Lag = 0 });
        b.Lag = null;
        Settle(a, b);
        Assert.Empty(b.Active);

        World.Pass(TimeSpan.FromSeconds(31));
        Settle(a, b);

        Assert.Equal(6, b.Active.Count);
    }

    [Fact]
    public void The_first_assignment_waits_for_more_members_and_later_ones_for_their_interval()
    {
        Config = new StreamsGroupConfig();
        TestStreamsMember a = Joined("a");
        World.Pass(TimeSpan.FromMilliseconds(2900));
        TestStreamsMember b = Joined("b");
        Assert.Equal([AssignmentDelayed], b.Status);
        Assert.Equal((1, 100, "Assigning"), (b.Epoch, b.Result.Response.HeartbeatIntervalMs, Describe().GroupState));

        World.Pass(TimeSpan.FromMilliseconds(100));
        a.Beat();
        b.Beat();
        Assert.Equal((6, 6), (a.Active.Count, b.Active.Count));
        Assert.Empty(b.Status);

        TestStreamsMember c = Joined("c");
        Assert.Contains("assignment interval", Assert.Single(c.Result.Response.Status!).StatusDetail);
        World.Pass(TimeSpan.FromSeconds(1));
        Settle(a, b, c);
        Assert.Equal(4, c.Active.Count);
    }

    [Fact]
    public void The_group_follows_its_topics()
    {
        TestStreamsMember a = Joined("a", Of(Sub("0", sources: "in", changelogs: "log")));
        Assert.Equal([MissingSourceTopics], a.Status);
        Assert.Equal((5000, "NotReady"), (a.Result.Response.HeartbeatIntervalMs, Describe().GroupState));
        Assert.Single(World.List(states: ["not_ready"]).Groups);

        SetPartitions("in", 3);
        a.Beat();
        Assert.Equal([MissingInternalTopics], a.Status);
        Assert.Equal(3, Assert.Single(a.Result.MissingTopics).NumPartitions);

        SetPartitions("log", 3);
        Settle(a);
        Assert.Equal(3, a.Active.Count);
        Assert.Equal(3, Describe().Topology!.Subtopologies![0].StateChangelogTopics[0].Partitions);

        SetPartitions("in", 4);
        a.Beat();
        Assert.Equal([IncorrectlyPartitionedTopics], a.Status);
        Assert.Empty(a.Active);
    }

    [Fact]
    public void Another_topology_is_refused_but_an_older_one_is_only_reported()
    {
        StreamsGroupHeartbeatRequest.TopologyData current = Stateful;
        current.Epoch = 1;
        Joined("a", current);
        var other = new TestStreamsMember(() => World, "b") { Topology = Orders };
        other.Topology.Epoch = 1;

        Assert.Equal(ErrorCode.InvalidRequest, other.Join());
        Assert.Equal("Topology updates are not supported yet.", other.Result.Response.ErrorMessage);
        Assert.Equal([StaleTopology], Joined("old", Orders).Status);
    }

    [Fact]
    public void Bad_requests_leave_no_trace()
    {
        var a = new TestStreamsMember(() => World, "a");
        Action<StreamsGroupHeartbeatRequest>[] mistakes =
        [
            static request => request.MemberId = " ",
            static request => request.RebalanceTimeoutMs = -1,
            static request => request.Topology = null,
            static request => request.StandbyTasks = null,
            static request => request.MemberEpoch = 1,
            static request => request.MemberEpoch = -3,
            static request => request.ActiveTasks = [new() { SubtopologyId = "0", Partitions = [0] }],
            static request => request.TaskOffsets = [new() { SubtopologyId = "0" }, new() { SubtopologyId = "0" }],
            static request => request.ClientTags = [new() { Key = "zone" }, new() { Key = "zone" }],
            static request =>
                request.Topology = Of(new StreamsGroupHeartbeatRequest.Subtopology { SourceTopicRegex = ["a"] }),
        ];

        Assert.All(mistakes, mistake => Assert.Equal(ErrorCode.InvalidRequest, a.Join(mistake)));
        Assert.Equal(
            ErrorCode.StreamsInvalidTopology, a.Join(static join => join.Topology = Of(Sub("0", "", "r", "r"))));
        Assert.Equal(0, World.Log.LogEnd(Offsets.Partition).Value);

        a.Join();
        Assert.Equal(ErrorCode.InvalidRequest, a.Beat(static beat => beat.ActiveTasks![0].Partitions = [12]));
        Assert.Equal(ErrorCode.FencedMemberEpoch, a.Beat(static beat => beat.MemberEpoch = 9));
        Assert.Equal(ErrorCode.UnknownMemberId, a.Beat(static beat => beat.MemberId = "b"));
    }

    [Fact]
    public void A_member_that_is_silent_or_keeps_its_tasks_is_removed()
    {
        TestStreamsMember a = Joined("a");
        TestStreamsMember b = Joined("b");
        a.Beat(isLost: true);
        World.Pass(TimeSpan.FromSeconds(20));
        b.Beat();
        Assert.Equal(12, b.Active.Count);
        Assert.Equal(ErrorCode.UnknownMemberId, a.Beat());

        World.Pass(TimeSpan.FromSeconds(45));
        Assert.Equal("Empty", Describe().GroupState);
    }

    [Fact]
    public void A_lost_assignment_is_sent_again()
    {
        TestStreamsMember a = Joined("a");
        Joined("b");
        a.Beat(isLost: true);

        a.Beat();

        Assert.Equal(6, a.Active.Count);
    }

    [Fact]
    public void A_static_member_gets_its_tasks_back_without_a_rebalance()
    {
        TestStreamsMember Static(string id) => new(() => World, id) { InstanceId = "host", ProcessId = "process" };
        TestStreamsMember first = Joined(Static("a"));
        Settle(first, Joined("b"));
        (List<TaskId> tasks, int epoch) = (first.Active, first.Epoch);
        Assert.Equal(ErrorCode.UnreleasedInstanceId, Static("early").Join());

        first.Leave(comesBack: true);
        TestStreamsMember second = Joined(Static("a2"));

        Assert.Equal(tasks, second.Active);
        Assert.Equal((epoch, epoch), (second.Epoch, Describe().GroupEpoch));
        Assert.Equal(ErrorCode.FencedInstanceId, first.Beat(beat => beat.MemberEpoch = epoch));
    }

    [Fact]
    public void A_shutdown_is_reported_until_all_members_have_left()
    {
        TestStreamsMember a = Joined("a");
        TestStreamsMember b = Joined("b");

        a.Beat(static beat => (beat.MemberEpoch, beat.ShutdownApplication) = (-1, true));
        b.Beat();
        Assert.Equal([ShutdownApplication], b.Status);

        b.Leave();
        Assert.Empty(Joined("c").Status);
    }

    [Fact]
    public void Missing_tags_are_reported_to_clients_that_know_the_status()
    {
        Config = Config with { RackAwareTags = ["zone"] };
        TestStreamsMember a = Joined("a");
        Assert.Equal([MissingClientTags], a.Status);

        a.Beat(version: 0);
        Assert.Empty(a.Status);
        a.Beat(static beat => beat.ClientTags = [new() { Key = "zone", Value = "east" }]);
        Assert.Empty(a.Status);
    }

    [Fact]
    public void Endpoints_are_sent_when_they_have_changed_also_across_a_change_of_the_coordinator()
    {
        TestStreamsMember Serving(string id) => new(() => World, id) { Endpoint = new() { Host = id, Port = 1 } };
        static string Table(TestStreamsMember member) => string.Join(' ', member.Result.Response
            .PartitionsByUserEndpoint?.Select(static partitions =>
                $"{partitions.UserEndpoint.Host}={partitions.ActivePartitions.Sum(topic => topic.Partitions.Count)}")
            .Order() ?? (IEnumerable<string>)["unchanged"]);
        TestStreamsMember a = Joined(Serving("a"));
        Assert.Equal("a=12", Table(a));
        TestStreamsMember b = Joined(Serving("b"));
        a.Beat();
        a.Beat();
        b.Beat();
        Assert.Equal("a=6 b=6", Table(b));

        World = World.FailOver();
        b.Beat();
        Assert.Equal("unchanged", Table(b));
        a.Beat();
        Assert.Equal("a=6 b=6", Table(a));
    }

    [Fact]
    public void A_large_group_is_assigned_in_a_job()
    {
        SetPartitions("wide", 10_000);
        World.JobsAreStuck = true;
        TestStreamsMember a = Joined("a", Of(Sub("0", sources: "wide")));
        Assert.Equal((1, 0), (a.Epoch, a.Active.Count));

        World.JobsAreStuck = false;
        World.Run();
        a.Beat();

        Assert.Equal(10_000, a.Active.Count);
    }

    [Fact]
    public void A_late_commit_counts_only_for_tasks_that_the_member_has_had_since()
    {
        TestStreamsMember a = Joined("a");
        int old = a.Epoch;
        TestStreamsMember b = Joined("b");
        Settle(a, b);
        (int kept, int moved) = (a.Active[0].Partition, b.Active[0].Partition);

        Assert.Equal(ErrorCode.None, Offsets.Commit("orders", kept, 7, "a", old));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Offsets.Commit("orders", moved, 7, "a", old));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Offsets.Commit("orders", moved, 7, "b", old));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Offsets.Commit("payments", kept, 7, "a", old));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Offsets.Commit("orders", kept, 7, "a", a.Epoch + 1));
        Assert.Equal(ErrorCode.UnsupportedVersion, Offsets.Commit("orders", kept, 7, "a", a.Epoch, version: 8));
        Assert.Equal(ErrorCode.UnknownMemberId, Offsets.Commit("orders", kept, 8));
        Assert.Equal(7, Offsets.Fetch("orders", kept));
    }

    [Fact]
    public void An_application_keeps_its_offsets_from_the_classic_protocol_and_back()
    {
        (List<string> members, int generation) = Offsets.Stabilize(1);
        Offsets.Commit("orders", 0, 5, members[0], generation);
        Assert.Equal(ErrorCode.GroupIdNotFound, new TestStreamsMember(() => World, "early").Join());
        Offsets.Leave(members[0]);

        TestStreamsMember a = Joined("a");
        World = World.FailOver();
        Assert.Equal("streams", Assert.Single(World.List().Groups).GroupType);
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, (ErrorCode)Offsets.Join().Reply.ErrorCode);
        a.Leave();

        Offsets.Stabilize(1);
        World = World.FailOver();
        Assert.Equal("classic", Assert.Single(World.List().Groups).GroupType);
        Assert.Equal(5, Offsets.Fetch("orders", 0));
    }

    [Fact]
    public void Only_an_empty_group_is_deleted_or_expires_and_its_topology_goes_with_it()
    {
        TestStreamsMember a = Joined("a");
        Assert.Equal(ErrorCode.NonEmptyGroup, World.Delete(TestStreamsMember.GroupId));
        a.Leave();
        Assert.Equal(ErrorCode.None, World.Delete(TestStreamsMember.GroupId));
        World = World.FailOver();
        Assert.Empty(World.List().Groups);

        TestStreamsMember b = Joined("b", Orders);
        Offsets.Commit("orders", 0, 5, "b", b.Epoch);
        b.Leave();
        World.Pass(TimeSpan.FromDays(6));
        Assert.Equal(5, Offsets.Fetch("orders", 0));
        World.Pass(TimeSpan.FromDays(2));
        Assert.Empty(World.List().Groups);
    }
}
