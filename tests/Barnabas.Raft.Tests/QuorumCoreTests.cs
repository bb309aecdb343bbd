using Barnabas.Kernel;
using Barnabas.Simulation;
using Barnabas.Simulation.Tests;
using Xunit.Abstractions;

namespace Barnabas.Raft.Tests;

public sealed class QuorumCoreTests(ITestOutputHelper output)
{
    private static readonly ReplicaKey Self = new(new BrokerId(1), new Uuid(9, 9));

    [Fact]
    public void The_only_voter_leads_at_once_in_the_next_epoch()
    {
        var log = new FixedLog(new LogPosition(4, 100));
        QuorumCore core = NewCore(log, 1);

        QuorumStep step = core.Start(new ElectionState(4, Self.Id, null), default);

        Assert.True(step.BecameLeader);
        Assert.Equal(QuorumRole.Leader, core.Role);
        Assert.Equal(new ElectionState(5, Self.Id, null), step.Save);
        Assert.Equal([Self.Id], step.GrantingVoters);
        Assert.Empty(step.Requests);

        // Without input, its time must still advance.
        Assert.NotEqual(MonotonicTime.Never, step.Deadline);
        Assert.True(core.Step(new QuorumInput.TimePassed(), step.Deadline).Deadline > step.Deadline);
    }

    [Fact]
    public void The_epoch_of_the_log_counts_if_the_saved_state_is_older()
    {
        var log = new FixedLog(new LogPosition(9, 100));
        QuorumCore core = NewCore(log, 1);

        core.Start(null, default);

        Assert.Equal(10, core.Epoch);
    }

    // I-42: the high watermark moves only over an entry of the leader's own epoch.
    [Fact]
    public void Nothing_is_committed_before_the_leader_change_is_durable()
    {
        var log = new FixedLog(new LogPosition(4, 100));
        QuorumCore core = NewCore(log, 1);
        core.Start(null, default);

        core.Step(new QuorumInput.Synced(100), default);
        Assert.Equal(-1, core.HighWatermark);

        core.Step(new QuorumInput.Synced(101), default);
        Assert.Equal(101, core.HighWatermark);
    }

    [Fact]
    public void A_vote_is_saved_by_the_step_that_gives_it_and_given_once_per_epoch()
    {
        QuorumCore core = NewCore(new FixedLog(), 1, 2, 3);
        core.Start(null, default);
        var second = new ReplicaKey(new BrokerId(2), new Uuid(9, 2));
        var third = new ReplicaKey(new BrokerId(3), new Uuid(9, 3));

        QuorumStep step = core.Step(new QuorumInput.VoteRequested(second, 5, default, IsPreVote: false), default);
        Assert.Equal(second, step.Save!.Value.Voted);
        Assert.True(step.Reply!.IsGranted);

        step = core.Step(new QuorumInput.VoteRequested(third, 5, default, IsPreVote: false), default);
        Assert.Null(step.Save);
        Assert.False(step.Reply!.IsGranted);
    }

    [Fact]
    public void A_candidate_with_a_shorter_log_gets_no_vote()
    {
        var log = new FixedLog(new LogPosition(2, 10));
        QuorumCore core = NewCore(log, 1, 2, 3);
        core.Start(null, default);
        var second = new ReplicaKey(new BrokerId(2), default);

        QuorumStep step = core.Step(
            new QuorumInput.VoteRequested(second, 5, new LogPosition(2, 9), IsPreVote: false), default);

        Assert.False(step.Reply!.IsGranted);
        // The epoch is learned all the same.
        Assert.Equal(5, core.Epoch);
    }

    // I-43
    [Fact]
    public void Asking_for_votes_beforehand_does_not_raise_the_epoch()
    {
        QuorumCore core = NewCore(new FixedLog(), 1, 2, 3);
        QuorumStep step = core.Start(null, default);

        step = core.Step(new QuorumInput.TimePassed(), step.Deadline);

        Assert.Equal(QuorumRole.Prospective, core.Role);
        Assert.Equal(0, core.Epoch);
        Assert.All(step.Requests, request => Assert.True(Assert.IsType<QuorumRequest.Vote>(request).IsPreVote));
    }

    [Fact]
    public void A_leader_that_was_started_anew_is_replaced_at_once()
    {
        QuorumCore core = NewCore(new FixedLog(), 1, 2, 3);
        core.Start(null, default);
        QuorumStep step = core.Step(new QuorumInput.EpochBegun(new BrokerId(3), 4), default);
        QuorumRequest fetch = Assert.Single(step.Requests);

        QuorumReply reply = new(ErrorCode.NotLeaderOrFollower, 4, new BrokerId(3));
        core.Step(new QuorumInput.ResponseReceived(fetch, reply), default);

        Assert.Equal(QuorumRole.Prospective, core.Role);
    }

    // I-60: its lost disk may have voted for replica 3 in epoch 5.
    [Fact]
    public void A_new_disk_votes_only_after_it_has_heard_all_voters_for_the_best_log_in_a_later_epoch()
    {
        QuorumCore core = NewCore(new FixedLog(), 1, 2, 3);
        core.Start(null, new VoterDoubts { MayLackRecords = true }, default);
        LogPosition shorter = new(4, 10);
        LogPosition longer = new(4, 20);

        Assert.False(IsGranted(2, epoch: 5, longer));
        core.Step(new QuorumInput.FetchRequested(Peer(3), 5, longer), default);
        Assert.False(IsGranted(2, epoch: 5, longer));
        Assert.False(IsGranted(2, epoch: 6, shorter));
        Assert.True(IsGranted(3, epoch: 6, longer));

        bool IsGranted(int candidate, int epoch, LogPosition end) => core.Step(
            new QuorumInput.VoteRequested(Peer(candidate), epoch, end, IsPreVote: false), default).Reply!.IsGranted;
    }

    [Fact]
    public void A_leader_that_was_paused_resigns_before_it_counts_a_fetch()
    {
        (QuorumCore core, MonotonicTime now) = Bring(QuorumRole.Leader);

        QuorumStep step = core.Step(
            new QuorumInput.FetchRequested(Peer(2), core.Epoch, default), now + TimeSpan.FromMinutes(1));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, step.Reply!.Error);
    }

    [Theory]
    [InlineData(1, 0, false, 30)]
    [InlineData(2, 1, false, 60)]
    [InlineData(3, 0, false, 150)]
    [InlineData(3, 2, true, 250)]
    [InlineData(4, 1, true, 60)]
    [InlineData(5, 1, false, 60)]
    public void Faults_never_break_safety_and_a_healed_quorum_goes_on(
        int voters, int observers, bool isDynamic, int seeds)
    {
        int factor = int.TryParse(Environment.GetEnvironmentVariable("BARNABAS_SEEDS"), out int given) ? given : 1;
        IEnumerable<int> pinned = Enumerable.Range(1, seeds).Select(static number => number * 1000);
        foreach (ulong seed in CommitSeeds.After(pinned, seeds / 4 * factor, output))
        {
            try
            {
                Play(voters, observers, isDynamic, seed);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                throw new InvalidOperationException($"seed {seed}: {failure.Message}", failure);
            }
        }
    }

    [Fact]
    public void The_wait_for_a_voter_that_does_not_know_the_new_ones_ends() =>
        Play(voters: 3, observers: 2, isDynamic: true, seed: 1907668844000018);

    // Runs show the usual transitions; what takes a rare coincidence is played here.
    [Fact]
    public void The_table_of_transitions_is_what_runs_show()
    {
        var seen = new SortedSet<(QuorumRole, QuorumRole)>();
        for (ulong seed = 1; seed <= 12; seed++)
        {
            var quorum = new SimulatedQuorum(seed % 4 == 0 ? 1 : 3, 0, isDynamic: false, seed * 77);
            quorum.Run(TimeSpan.FromSeconds(10));
            seen.UnionWith(quorum.Transitions);
        }

        foreach (QuorumRole role in Enum.GetValues<QuorumRole>())
        {
            Play(role, seen, new QuorumInput.VoteRequested(Peer(2), 50, default, IsPreVote: false));
            Play(role, seen, new QuorumInput.EpochBegun(new BrokerId(2), 50));
            Play(role, seen, new QuorumInput.TimePassed(), wait: TimeSpan.FromMinutes(1));
            if (role is not (QuorumRole.Leader or QuorumRole.Resigned))
            {
                Play(role, seen, new QuorumInput.EpochBegun(new BrokerId(2), EpochOf(role)));
            }
        }

        Assert.Equal(
            string.Join('\n', QuorumTransitions.Legal.Order()),
            string.Join('\n', seen));
    }

    private static void Play(int voters, int observers, bool isDynamic, ulong seed)
    {
        var quorum = new SimulatedQuorum(voters, observers, isDynamic, seed);
        quorum.Run(TimeSpan.FromSeconds(20));
        quorum.Heal();
        int committed = quorum.Audit.Committed.Count;

        bool GoesOn() => quorum.Run(TimeSpan.FromSeconds(12), () => quorum.Audit.Committed.Count > committed + 20);

        bool goesOn = GoesOn() || (WaitsForOutdatedVoter(quorum) && GoesOn());

        Assert.True(goesOn, $"nothing more was committed after healing: {quorum}");
        committed = quorum.Audit.Committed.Count;
        bool isEven = quorum.Run(
            TimeSpan.FromSeconds(12), () => quorum.Replicas.All(replica => replica.Core.HighWatermark >= committed));
        Assert.True(isEven, $"somebody did not catch up after healing: {quorum}");
        quorum.Audit.CheckAll();
    }

    /// <summary>
    /// A voter that does not know a new one answers it, but never tells it the end of its log. After its start the new
    /// one waits 16 s for that: see <see cref="VoterSurvey"/>.
    /// </summary>
    private static bool WaitsForOutdatedVoter(SimulatedQuorum quorum) => quorum.Replicas.Any(waiting =>
        waiting.Core.Unheard(quorum.Now).Any(id => !quorum.Replicas[id.Value - 1].Voters.Contains(waiting.Key)));

    private static int EpochOf(QuorumRole role) => Bring(role).Core.Epoch;

    private static ReplicaKey Peer(int id) => new(new BrokerId(id), new Uuid(9, id));

    private static void Play(
        QuorumRole role, SortedSet<(QuorumRole, QuorumRole)> seen, QuorumInput input, TimeSpan wait = default)
    {
        (QuorumCore core, MonotonicTime now) = Bring(role);
        core.Transitioned = (from, to) => seen.Add((from, to));
        core.Step(input, now + wait);
    }

    // A replica of three, brought into a role by what its peers say.
    private static (QuorumCore Core, MonotonicTime Now) Bring(QuorumRole role)
    {
        QuorumCore core = NewCore(new FixedLog(), 1, 2, 3);
        QuorumStep step = core.Start(role == QuorumRole.Resigned ? new ElectionState(3, Self.Id, null) : null, default);
        if (role == QuorumRole.Follower)
        {
            core.Step(new QuorumInput.EpochBegun(new BrokerId(3), 4), default);
        }

        MonotonicTime now = default;
        if (role is QuorumRole.Prospective or QuorumRole.Candidate or QuorumRole.Leader)
        {
            now = default(MonotonicTime) + TimeSpan.FromSeconds(3);
            step = core.Step(new QuorumInput.TimePassed(), now);
        }

        if (role is QuorumRole.Candidate or QuorumRole.Leader)
        {
            step = Grant(core, step, now);
        }

        if (role == QuorumRole.Leader)
        {
            Grant(core, step, now);
        }

        Assert.Equal(role, core.Role);
        return (core, now);
    }

    private static QuorumStep Grant(QuorumCore core, QuorumStep step, MonotonicTime now)
    {
        QuorumRequest asked = step.Requests.First(static request => request.To == new BrokerId(2));
        var reply = new QuorumReply(ErrorCode.None, asked.Epoch, BrokerId.None) { IsGranted = true };
        return core.Step(new QuorumInput.ResponseReceived(asked, reply), now);
    }

    private static QuorumCore NewCore(IQuorumLog log, params int[] voters) => new(
        new QuorumOptions { Self = Self },
        new VoterHistory(VoterSet.Of(voters.Select(static id => new Voter
        {
            Key = new ReplicaKey(new BrokerId(id), id == 1 ? Self.Directory : new Uuid(9, id)),
            Endpoints = [],
        }))),
        log,
        new SimulatedRandom(3));
}
