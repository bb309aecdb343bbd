using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// The election of the leader: the role of this replica in the current epoch, the votes that it grants and requests,
/// and its election timeout. A pure core.
/// </summary>
/// <remarks>
/// The valid transitions between roles are in <see cref="QuorumTransitions"/>. I-42: at most one vote per epoch.
/// <see cref="State"/> must be durable before any response that depends on it is sent.
/// </remarks>
internal sealed class LeaderElection(QuorumOptions options, VoterHistory voters, IQuorumLog log, IEntropy entropy)
{
    private readonly ElectionPauses _pauses = new(options, entropy);
    private readonly VoteCount _votes = new();
    private MonotonicTime _notHastenedBefore;

    public QuorumRole Role { get; private set; }

    /// <summary>Restricts the votes of this replica, also that for itself, until it has caught up.</summary>
    public VoterSurvey Survey { get; } = new(options, voters, log);

    /// <summary>The epoch, the leader and the vote, which must be durable.</summary>
    public ElectionState State { get; private set; }

    /// <summary>Incremented with each change of <see cref="Role"/> or leader.</summary>
    public int Transitions { get; private set; }

    /// <summary>When <see cref="OnTimeout"/> must be called.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>
    /// True if a follower has had a response from its leader in this epoch, and has no reason to believe that it is
    /// gone.
    /// </summary>
    public bool HearsLeader { get; private set; }

    /// <summary>
    /// The other replica that this one has followed last, and when it last heard from it; null if none.
    /// </summary>
    public (BrokerId Id, MonotonicTime At)? LastHeardLeader { get; private set; }

    /// <summary>The voters to which vote requests must be sent.</summary>
    public IEnumerable<Voter> Unanswered =>
        Role is QuorumRole.Prospective or QuorumRole.Candidate && !_votes.IsLost(voters.Current)
            ? _votes.Open(voters.Current)
            : [];

    /// <summary>The voters that have voted for this replica, including itself.</summary>
    public IReadOnlyList<BrokerId> Granting => _votes.Granting(voters.Current);

    /// <summary>For a test that compares the table with actual transitions.</summary>
    internal Action<QuorumRole, QuorumRole>? Transitioned { get; set; }

    /// <summary>To be called at startup, with the state that was saved last.</summary>
    public void Start(ElectionState? saved, MonotonicTime now, VoterDoubts? doubts = null)
    {
        State = saved ?? ElectionState.Initial;
        int lastEpoch = Math.Max(log.End.Epoch, log.Applied.Epoch);
        if (State.Epoch < lastEpoch)
        {
            // The log contains a later epoch, so the state file was lost or is outdated. This replica may have voted in
            // that epoch, but a second leader cannot be elected in it, because the first one has already written to
            // this log.
            State = new ElectionState(lastEpoch, BrokerId.None, null);
        }

        Survey.Start(doubts ?? VoterDoubts.None, State.Epoch, now);
        // A leader may have lost unsynced records. If it led the same epoch again, it could use an offset twice.
        Role = State.Leader == options.Self.Id ? QuorumRole.Resigned
            : State.HasLeader ? QuorumRole.Follower
            : QuorumRole.Unattached;
        Deadline = now + Role switch
        {
            QuorumRole.Follower => options.FetchTimeout,
            QuorumRole.Unattached => _pauses.AtStart(voters.Current),
            _ => _pauses.Timeout(),
        };
        if (voters.Current.IsOnlyVoter(options.Self))
        {
            // There is nobody to wait for.
            if (Role == QuorumRole.Follower)
            {
                Become(QuorumRole.Unattached, State);
            }

            BecomeProspective(now);
        }
    }

    // ---- Requests of other replicas

    /// <summary>Grants or refuses a vote or pre-vote.</summary>
    public QuorumReply Handle(QuorumInput.VoteRequested vote, MonotonicTime now)
    {
        // A candidate has not seen a leader of its epoch, so its log cannot contain records of it.
        bool isPossible = vote.LogEnd is { EndOffset: >= 0, Epoch: >= 0 }
            && (vote.IsPreVote ? vote.LogEnd.Epoch <= vote.Epoch : vote.LogEnd.Epoch < vote.Epoch)
            && vote.Candidate.Id.Value >= 0;
        if (!isPossible || vote.Epoch < State.Epoch)
        {
            return Reply(isPossible ? ErrorCode.FencedLeaderEpoch : ErrorCode.InvalidRequest);
        }

        Learn(vote.Epoch, BrokerId.None, now);
        if (IsMeantForOther(vote.Voter))
        {
            return Reply(ErrorCode.InvalidVoterKey);
        }

        bool isUpToDate = vote.LogEnd.CompareTo(log.End) >= 0;
        Survey.Note(vote.Candidate.Id, vote.Epoch, vote.LogEnd);
        isUpToDate &= Survey.Allows(vote.LogEnd, vote.IsPreVote ? vote.Epoch + 1 : vote.Epoch, now);
        bool isGranted = vote.IsPreVote
            ? VoteRules.WouldGrant(Role, HearsLeader, isUpToDate)
            : VoteRules.MayGrant(Role, State, vote.Candidate, isUpToDate);
        if (isGranted && !vote.IsPreVote && State.Voted is null)
        {
            // If this replica was about to become a candidate itself, it now waits for the other one.
            BecomeUnattached(State.Epoch, vote.Candidate, now);
        }

        return Reply() with { IsGranted = isGranted };
    }

    /// <summary>Another replica has become the leader.</summary>
    public QuorumReply Handle(QuorumInput.EpochBegun begun, MonotonicTime now)
    {
        if (begun.Epoch < State.Epoch || begun.Leader.Value < 0)
        {
            return Reply(begun.Epoch < State.Epoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.InvalidRequest);
        }

        Learn(begun.Epoch, begun.Leader, now, isLeader: true);
        return Reply(
            IsMeantForOther(begun.Voter) ? ErrorCode.InvalidVoterKey
            : State.Leader != begun.Leader ? ErrorCode.UnknownServerError
            : ErrorCode.None);
    }

    /// <summary>The leader has resigned.</summary>
    public QuorumReply Handle(QuorumInput.EpochEnded ended, MonotonicTime now)
    {
        if (ended.Epoch < State.Epoch || ended.Leader.Value < 0)
        {
            return Reply(ended.Epoch < State.Epoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.InvalidRequest);
        }

        Learn(ended.Epoch, ended.Leader, now);
        if (Role == QuorumRole.Follower && State.Leader == ended.Leader)
        {
            HearsLeader = false;
            Deadline = now + _pauses.AfterResignation(ended.Successors);
        }

        return Reply();
    }

    /// <summary>
    /// Processes the epoch and leader in a message. There is never more than one leader per epoch, whatever a message
    /// says.
    /// </summary>
    /// <param name="isLeader">The message is from the leader itself.</param>
    public void Learn(int epoch, BrokerId leader, MonotonicTime now, bool isLeader = false)
    {
        bool isKnown = leader.Value >= 0 && leader != options.Self.Id;
        if (epoch > State.Epoch)
        {
            if (isKnown)
            {
                BecomeFollower(epoch, leader, now);
            }
            else
            {
                BecomeUnattached(epoch, voted: null, now);
            }
        }
        else if (epoch == State.Epoch
            && isKnown
            && (!State.HasLeader || (isLeader && leader == State.Leader && Role == QuorumRole.Prospective)))
        {
            BecomeFollower(epoch, leader, now);
        }
    }

    public QuorumReply Reply(ErrorCode error = ErrorCode.None) => new(error, State.Epoch, State.Leader);

    // ---- Elections of this replica

    /// <summary>A voter has responded to a vote request.</summary>
    public void OnVote(QuorumRequest.Vote requested, bool isGranted, MonotonicTime now)
    {
        if (Role == (requested.IsPreVote ? QuorumRole.Prospective : QuorumRole.Candidate))
        {
            if (isGranted)
            {
                Survey.Note(requested.Voter.Id, requested.Epoch, requested.LogEnd);
            }

            _votes.Record(requested.Voter, isGranted);
            Count(now);
        }
    }

    /// <summary>Another replica has fetched from this one, perhaps only to ask for the leader.</summary>
    public void OnFetch(QuorumInput.FetchRequested fetch, MonotonicTime now)
    {
        Survey.Note(fetch.Replica.Id, fetch.Epoch, fetch.LogEnd);
        if (Role == QuorumRole.Prospective && Survey.IsOpen)
        {
            Count(now);
        }
    }

    /// <summary>KIP-996: an older voter does not support pre-votes.</summary>
    public void OnPreVoteUnsupported(MonotonicTime now)
    {
        if (Role == QuorumRole.Prospective && MayVoteForSelf(now))
        {
            BecomeCandidate(now);
        }
    }

    /// <param name="mayStand">True if this replica is a voter, or if its removal is not committed yet.</param>
    public void OnVotersChanged(bool mayStand, MonotonicTime now)
    {
        if (Role is QuorumRole.Prospective or QuorumRole.Candidate && !mayStand)
        {
            BecomeUnattached(State.Epoch, State.Voted, now);
        }
    }

    /// <summary>The leader resigns, on request or because it has lost contact to the majority.</summary>
    public void Resign(MonotonicTime now)
    {
        Become(QuorumRole.Resigned, State);
        Deadline = now + _pauses.Timeout();
    }

    // ---- The leader as seen by a follower

    public void OnLeaderHeard(MonotonicTime now)
    {
        HearsLeader = true;
        LastHeardLeader = (State.Leader, now);
        _pauses.OnSettled();
        Deadline = now + options.FetchTimeout;
    }

    /// <summary>
    /// The leader's process has ended. This starts an election immediately, but at most once per fetch timeout, in case
    /// the process crashes repeatedly.
    /// </summary>
    /// <inheritdoc cref="OnVotersChanged"/>
    public void OnLeaderDead(bool mayStand, MonotonicTime now)
    {
        HearsLeader = false;
        if (mayStand && now >= _notHastenedBefore)
        {
            _notHastenedBefore = now + options.FetchTimeout;
            Hasten(now + _pauses.AfterDeath(voters.Current, State.Leader));
        }
    }

    /// <summary>
    /// The leader, or the last one, does not answer pings. Only for a replica that may be a candidate.
    /// </summary>
    public void OnLeaderSilent(BrokerId leader, MonotonicTime now)
    {
        switch (Role)
        {
            case QuorumRole.Follower when State.Leader == leader:
                HearsLeader = false;
                Hasten(now + _pauses.AfterDeath(voters.Current, leader));
                break;
            case QuorumRole.Prospective:
                // The others may have noticed the silence since they refused.
                _votes.ForgetRefusals();
                break;
            case QuorumRole.Candidate when !_votes.IsLost(voters.Current) && voters.Current.Find(leader) is { } silent:
                // Otherwise a split vote would last for a whole election timeout.
                _votes.GiveUpOn(silent);
                Count(now);
                break;
        }
    }

    /// <summary><see cref="Deadline"/> has passed without a leader, or without contact to it.</summary>
    /// <inheritdoc cref="OnVotersChanged"/>
    public void OnTimeout(bool mayStand, MonotonicTime now)
    {
        Deadline = now + _pauses.Timeout();
        // A replica that cannot be a candidate remains a follower.
        HearsLeader = false;
        switch (Role)
        {
            case QuorumRole.Unattached or QuorumRole.Follower or QuorumRole.Candidate when mayStand:
                BecomeProspective(now);
                break;
            case QuorumRole.Prospective:
                GiveUp(now);
                break;
            case QuorumRole.Resigned:
                // The replica cannot lead its previous epoch again, so the next one begins.
                BecomeUnattached(State.Epoch + 1, voted: null, now);
                break;
        }
    }

    // ---- Counting votes

    private void Begin(MonotonicTime now)
    {
        _votes.Start(options.Self);
        Deadline = now + _pauses.Timeout();
        Count(now);
    }

    private void Count(MonotonicTime now)
    {
        if (_votes.IsWon(voters.Current))
        {
            if (Role != QuorumRole.Prospective)
            {
                BecomeLeader();
            }
            else if (MayVoteForSelf(now))
            {
                BecomeCandidate(now);
            }
        }
        else if (_votes.IsLost(voters.Current))
        {
            if (Role == QuorumRole.Prospective)
            {
                GiveUp(now);
            }
            else
            {
                // It remains a candidate during the backoff, in case another one wins meanwhile.
                Hasten(now + _pauses.AfterLoss());
            }
        }
    }

    private bool MayVoteForSelf(MonotonicTime now) => Survey.Allows(log.End, State.Epoch + 1, now);

    private void GiveUp(MonotonicTime now)
    {
        if (State.HasLeader)
        {
            BecomeFollower(State.Epoch, State.Leader, now);
        }
        else
        {
            BecomeUnattached(State.Epoch, State.Voted, now);
            Deadline = now + _pauses.AfterLoss();
        }
    }

    private void Hasten(MonotonicTime at) => Deadline = at < Deadline ? at : Deadline;

    /// <summary>True if the request was addressed to another node, or to a previous disk of this one.</summary>
    private bool IsMeantForOther(ReplicaKey? voter) =>
        voter is { } meant
        && (meant.Id != options.Self.Id || (!meant.Directory.IsZero && meant.Directory != options.Self.Directory));

    // ---- Transitions

    private void Become(QuorumRole role, ElectionState state)
    {
        Invariant.That(QuorumTransitions.Legal.Contains((Role, role)));
        Invariant.That(state.Epoch >= State.Epoch);
        // At most one vote and one leader per epoch.
        Invariant.That(
            state.Epoch > State.Epoch
            || State.Voted is null
            || state.Voted == State.Voted
            || role == QuorumRole.Leader);
        Transitioned?.Invoke(Role, role);
        Role = role;
        State = state;
        HearsLeader = false;
        Transitions++;
    }

    private void BecomeUnattached(int epoch, ReplicaKey? voted, MonotonicTime now)
    {
        Become(QuorumRole.Unattached, new ElectionState(epoch, BrokerId.None, voted));
        Deadline = now + _pauses.Timeout();
    }

    private void BecomeFollower(int epoch, BrokerId leader, MonotonicTime now)
    {
        ReplicaKey? voted = epoch == State.Epoch ? State.Voted : null;
        Become(QuorumRole.Follower, new ElectionState(epoch, leader, voted));
        Deadline = now + options.FetchTimeout;
    }

    private void BecomeProspective(MonotonicTime now)
    {
        Become(QuorumRole.Prospective, State);
        Begin(now);
    }

    private void BecomeCandidate(MonotonicTime now)
    {
        Become(QuorumRole.Candidate, new ElectionState(State.Epoch + 1, BrokerId.None, options.Self));
        Begin(now);
    }

    private void BecomeLeader()
    {
        // The vote is no longer needed: after a restart, the leader of an epoch neither votes nor leads in it.
        Become(QuorumRole.Leader, new ElectionState(State.Epoch, options.Self.Id, null));
        _pauses.OnSettled();
        Deadline = MonotonicTime.Never;
    }
}
