using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// One replica of the metadata quorum: Raft as in KRaft, in which followers fetch (KIP-595), with pre-votes (KIP-996)
/// and dynamic voters (KIP-853). A pure core.
/// </summary>
/// <remarks>
/// <see cref="LeaderElection"/> handles elections. This class replicates the log, as the leader or as a follower, and
/// sends the requests. I-42: a vote is durable before it is granted; a leader never truncates its log; the high
/// watermark only advances to an entry of the leader's own epoch. I-43: nothing below the high watermark is ever
/// truncated.
/// </remarks>
public sealed class QuorumCore
{
    private readonly QuorumOptions _options;
    private readonly IQuorumLog _log;
    private readonly VoterHistory _history;
    private readonly LeaderElection _election;
    private readonly LeaderProgress _progress;
    private readonly FollowerFetch _fetch;
    private readonly OpenRequests _open;
    private readonly LeaderSearch _search;
    private readonly OutdatedLeaders _outdated;
    private readonly PeerContacts _contacts = new();
    private ElectionState _saved;
    private int _transitions;
    private bool _isLeading;
    private QuorumStep _step = new();
    private MonotonicTime _now;
    private MonotonicTime _requestedAt;
    private MonotonicTime _nextRequest = MonotonicTime.Never;
    private IReadOnlyList<ReplicaKey> _successors = [];
    private List<ReplicaKey> _notNotified = [];

    /// <param name="voters">The voter sets in the log. Updated by the driver together with the log.</param>
    public QuorumCore(QuorumOptions options, VoterHistory voters, IQuorumLog log, IEntropy entropy)
    {
        _options = options;
        _history = voters;
        _log = log;
        _election = new LeaderElection(options, voters, log, entropy);
        _progress = new LeaderProgress(options.Self);
        _fetch = new FollowerFetch(log);
        _open = new OpenRequests(options);
        _search = new LeaderSearch(options, _open);
        _outdated = new OutdatedLeaders(options, log);
    }

    public QuorumRole Role => _election.Role;

    public int Epoch => _election.State.Epoch;

    /// <summary>What the last <see cref="QuorumStep.Save"/> contained.</summary>
    public ElectionState Election => _election.State;

    /// <summary>The leader of the epoch; <see cref="BrokerId.None"/> if unknown.</summary>
    public BrokerId Leader => _election.State.Leader;

    /// <summary>The latest set in the log, whether committed or not.</summary>
    public VoterSet Voters => _history.Current;

    /// <summary>The end of the committed records as far as known; -1 if unknown.</summary>
    public long HighWatermark { get; private set; } = -1;

    /// <summary>
    /// True if the leader has committed a record of its own epoch. Before that, it does not know which records are
    /// committed.
    /// </summary>
    public bool HasCommittedInEpoch => Role == QuorumRole.Leader && HighWatermark > _progress.EpochStartOffset;

    /// <summary>True if this replica has all records that were committed according to the last response.</summary>
    public bool HasCaughtUp => Role == QuorumRole.Leader ? HasCommittedInEpoch : _fetch.HasCaughtUp;

    /// <summary>
    /// Everything that was committed before this time is below <see cref="HighWatermark"/>; null if unknown. A leader
    /// that was replaced may answer until it resigns, which is allowed for.
    /// </summary>
    public MonotonicTime? CommittedAsOf => !HasCaughtUp
        ? null
        : (Role == QuorumRole.Leader ? Earlier(_now, _progress.HeardOfMajority(Voters)) : _requestedAt)
            + -ResignationTimeout;

    /// <summary>How long a leader goes on without requests from a majority. Constant.</summary>
    public TimeSpan ResignationTimeout => _options.FetchTimeout * 1.5;

    /// <summary>True if this replica is the leader, or has had a recent response from it.</summary>
    public bool HearsLeader => Role == QuorumRole.Leader || _election.HearsLeader;

    /// <inheritdoc cref="LeaderElection.LastHeardLeader"/>
    public (BrokerId Id, MonotonicTime At)? LastHeardLeader => _election.LastHeardLeader;

    public bool IsVoter => Voters.Contains(_options.Self);

    /// <summary>
    /// True for voters, and for a replica whose removal is not committed yet: it may be the only one whose log is
    /// sufficiently up-to-date to win.
    /// </summary>
    private bool MayStand => _history.SinceCommitted(HighWatermark).Any(voters => voters.Contains(_options.Self));

    /// <summary>False while this replica is the leader, or has resigned but not informed all voters yet.</summary>
    public bool HasHandedOver => Role != QuorumRole.Leader && (Role != QuorumRole.Resigned || _notNotified.Count == 0);

    /// <summary>
    /// The progress of all replicas that fetch from this leader, including itself; empty on other replicas.
    /// </summary>
    public IEnumerable<ReplicaProgress> Progress => Role == QuorumRole.Leader ? _progress.Replicas : [];

    /// <summary>For a test that compares the table with actual transitions.</summary>
    internal Action<QuorumRole, QuorumRole>? Transitioned
    {
        get => _election.Transitioned;
        set => _election.Transitioned = value;
    }

    /// <summary>The progress of a voter according to the leader; null if unknown.</summary>
    public ReplicaProgress? ProgressOf(Voter voter) => Role == QuorumRole.Leader ? _progress.Find(voter) : null;

    /// <summary>The voters without any contact since a point in time. Includes this replica if it is a voter.</summary>
    public IEnumerable<Voter> SilentSince(MonotonicTime from) => _contacts.SilentSince(from, Voters);

    /// <summary>The doubts of the start that still hold.</summary>
    public VoterDoubts Doubts => _election.Survey.Doubts;

    /// <summary>The voters that this one must hear from before it votes, because of its <see cref="Doubts"/>.</summary>
    public IEnumerable<BrokerId> Unheard(MonotonicTime now) => _election.Survey.Unheard(now);

    /// <summary>The voters whose records this one lacks, and whose equal it requires as the leader.</summary>
    public IEnumerable<BrokerId> Ahead(MonotonicTime now) => _election.Survey.AheadOf(_log.End, now);

    /// <summary>To be called at startup, with the state that was saved last on a disk that is beyond doubt.</summary>
    public QuorumStep Start(ElectionState? saved, MonotonicTime now) => Start(saved, VoterDoubts.None, now);

    /// <summary>To be called at startup, with the state that was saved last.</summary>
    public QuorumStep Start(ElectionState? saved, VoterDoubts doubts, MonotonicTime now)
    {
        Begin(now);
        _saved = saved ?? ElectionState.Initial;
        _election.Start(saved, now, doubts);
        FollowElection();
        return End();
    }

    /// <summary>Processes one input. The result must be carried out before the next input.</summary>
    public QuorumStep Step(QuorumInput input, MonotonicTime now)
    {
        Begin(now);
        long highWatermark = HighWatermark;
        _contacts.Note(input, Voters, now);
        if (PeerContacts.SenderOf(input) is { } sender)
        {
            _election.Survey.OnContact(sender, now);
        }

        if (now >= SteppingDownAt())
        {
            // Before the input: after a pause of this process, a voter with a new disk would confirm its old epoch.
            Resign();
        }

        switch (input)
        {
            case QuorumInput.TimePassed: break;
            case QuorumInput.Synced synced: OnSynced(synced); break;
            case QuorumInput.VotersChanged: OnVotersChanged(); break;
            case QuorumInput.Resigned: Resign(); break;
            case QuorumInput.LeaderSilent silent: OnLeaderSilent(silent); break;
            case QuorumInput.VoteRequested vote: _step.Reply = _election.Handle(vote, now); break;
            case QuorumInput.EpochBegun begun: _step.Reply = _election.Handle(begun, now); break;
            case QuorumInput.EpochEnded ended: _step.Reply = _election.Handle(ended, now); break;
            case QuorumInput.FetchRequested fetch: OnFetchRequested(fetch); break;
            case QuorumInput.SnapshotRequested fetch: OnSnapshotRequested(fetch); break;
            case QuorumInput.ResponseReceived received: OnResponse(received); break;
            case QuorumInput.Failed failed: OnFailed(failed); break;
            case QuorumInput.PayloadTaken taken: OnPayloadTaken(taken); break;
            case QuorumInput.PayloadRefused refused: _fetch.Pause(_now + refused.Pause); break;
        }

        FollowElection();
        OnTime();
        Invariant.That(HighWatermark >= highWatermark);
        return End();
    }

    private void Begin(MonotonicTime now)
    {
        _step = new QuorumStep();
        _now = now;
    }

    private QuorumStep End()
    {
        if (_election.Survey.IsOpen && HasCaughtUp)
        {
            _election.Survey.Close();
            _step.ResolvesDoubts = true;
        }

        if (_election.State != _saved)
        {
            _saved = _election.State;
            _step.Save = _saved;
        }

        _nextRequest = MonotonicTime.Never;
        SendRequests();
        // After a truncation, a follower must fetch again immediately.
        _step.Deadline = _step.TruncateTo is not null
            ? _now
            : Earlier(Earlier(_election.Deadline, RefreshAt()), Earlier(_nextRequest, SteppingDownAt()));
        return _step;
    }

    /// <summary>An only voter may get no input, and <see cref="CommittedAsOf"/> advances only with a step.</summary>
    private MonotonicTime RefreshAt() => Role == QuorumRole.Leader && SteppingDownAt() == MonotonicTime.Never
        ? _now + (_options.FetchTimeout / 2)
        : MonotonicTime.Never;

    private static MonotonicTime Earlier(MonotonicTime one, MonotonicTime other) => one <= other ? one : other;

    // ---- Roles

    /// <summary>
    /// Resets the state that belongs to the previous role. Must be called after each operation that may have changed
    /// the role.
    /// </summary>
    private void FollowElection()
    {
        if (_election.Transitions == _transitions)
        {
            return;
        }

        _transitions = _election.Transitions;
        _open.ForgetAll();
        _fetch.Reset();
        _step.LostLeadership |= _isLeading;
        _isLeading = Role == QuorumRole.Leader;
        if (_isLeading)
        {
            _progress.Start(_log.End.EndOffset, _now);
            _step.BecameLeader = true;
            _step.GrantingVoters = _election.Granting;
        }
    }

    private void Resign()
    {
        if (Role == QuorumRole.Leader)
        {
            _successors = _progress.Successors(Voters);
            _notNotified = [.. _successors];
            _election.Resign(_now);
            FollowElection();
        }
    }

    private void OnVotersChanged()
    {
        if (Role == QuorumRole.Leader)
        {
            AdvanceHighWatermark();
        }
        else
        {
            _election.OnVotersChanged(MayStand, _now);
        }
    }

    // ---- Leader

    private void OnSynced(QuorumInput.Synced synced)
    {
        if (Role == QuorumRole.Leader)
        {
            _progress.OnSynced(synced.EndOffset);
            AdvanceHighWatermark();
        }
    }

    private void AdvanceHighWatermark()
    {
        long committed = _progress.Committed(Voters);
        // Raft, section 5.4.2: entries of earlier epochs are only committed together with one of the current epoch.
        // After a change of the voters, the majority may have less than before, but committed records remain committed.
        if (committed > _progress.EpochStartOffset && committed > HighWatermark)
        {
            HighWatermark = committed;
        }
    }

    /// <summary>
    /// The error for a request that only the leader of an epoch can answer; None if this is the leader.
    /// </summary>
    public ErrorCode RefusalOf(int epoch) =>
        epoch < Epoch ? ErrorCode.FencedLeaderEpoch
        // Not a reason to resign, as this does not prove that there is another leader.
        : epoch > Epoch ? ErrorCode.UnknownLeaderEpoch
        : Role != QuorumRole.Leader ? ErrorCode.NotLeaderOrFollower
        : ErrorCode.None;

    private void OnFetchRequested(QuorumInput.FetchRequested fetch)
    {
        _election.OnFetch(fetch, _now);
        FollowElection();
        ErrorCode refusal = RefusalOf(fetch.Epoch);
        bool isSelf = fetch.Replica.Id == _options.Self.Id;
        if (refusal != ErrorCode.None || isSelf)
        {
            _step.Reply = _election.Reply(refusal != ErrorCode.None ? refusal : ErrorCode.UnknownServerError);
            return;
        }

        var position = FetchPosition.Of(fetch.LogEnd, _log, isCheck: fetch.Replica.Id.Value < 0);
        if (position.IsValid && fetch.Replica.Id.Value >= 0)
        {
            _progress.OnFetch(fetch.Replica, fetch.LogEnd.EndOffset, _log.End.EndOffset, Voters, _now);
            AdvanceHighWatermark();
        }

        _step.Reply = _election.Reply() with
        {
            // Until a new leader has committed a record, it may know less than its followers.
            HighWatermark = HasCommittedInEpoch ? HighWatermark : -1,
            Diverging = position.Diverging,
            Snapshot = position.Snapshot,
        };
    }

    private void OnSnapshotRequested(QuorumInput.SnapshotRequested fetch)
    {
        ErrorCode refusal = RefusalOf(fetch.Epoch);
        if (refusal == ErrorCode.None && fetch.Replica.Id.Value >= 0 && fetch.Replica.Id != _options.Self.Id)
        {
            _progress.OnSnapshotFetch(fetch.Replica, Voters, _now);
        }

        _step.Reply = _election.Reply(refusal);
    }

    // ---- Responses

    private void OnResponse(QuorumInput.ResponseReceived received)
    {
        (QuorumRequest request, QuorumReply reply) = (received.Request, received.Reply);
        // A voter that has acknowledged the leader is only informed again if it does not fetch.
        TimeSpan pause = request is QuorumRequest.BeginEpoch ? _options.FetchTimeout / 2 : TimeSpan.Zero;
        MonotonicTime sentAt = _open.SentAt(request.To);
        bool isExpected = reply.Error == ErrorCode.None
            ? _open.TryClose(request.To, request.Number, _now, pause)
            : _open.TryFail(request.To, request.Number, _now);
        if (!isExpected)
        {
            return;
        }

        _step.Contradiction = _outdated.Note(request.To, reply, _now);
        _election.Learn(reply.Epoch, reply.Leader, _now);
        FollowElection();
        if (reply.Epoch != Epoch || request.Epoch != Epoch)
        {
            return;
        }

        switch (request)
        {
            case QuorumRequest.Vote vote when reply.Error == ErrorCode.None:
                _election.OnVote(vote, reply.IsGranted, _now);
                break;
            case QuorumRequest.EndEpoch when reply.Error == ErrorCode.None:
                _notNotified.RemoveAll(voter => voter.Id == request.To);
                break;
            case QuorumRequest.Fetch { IsCheck: false } when reply.Error == ErrorCode.None && _fetch.MustCheck:
                // It was sent to find the leader, which must be checked before anything is taken from it (I-61).
                break;
            case QuorumRequest.Fetch or QuorumRequest.FetchSnapshot
                when Role == QuorumRole.Follower && request.To == Leader:
                bool reportsCommits = request is QuorumRequest.Fetch { IsCheck: false }
                    && reply is { Error: ErrorCode.None, Diverging: null, Snapshot: null };
                _requestedAt = reportsCommits ? sentAt : _requestedAt;
                OnFetchResponse(request, reply);
                break;
        }
    }

    private void OnFetchResponse(QuorumRequest request, QuorumReply reply)
    {
        bool isTaken = request is QuorumRequest.Fetch { IsCheck: true }
            ? _fetch.TakeCheck(reply, _now + _options.RetryBackoff)
            : _fetch.Take(reply, HighWatermark);
        if (!isTaken)
        {
            if (reply.Error == ErrorCode.NotLeaderOrFollower && _options.DeathDetectionEnabled)
            {
                // The node was restarted or has resigned, so it will not lead this epoch again.
                _election.OnLeaderDead(MayStand, _now);
            }

            return;
        }

        _election.OnLeaderHeard(_now);
        _step.Contradiction = _fetch.Contradiction;
        _step.TruncateTo = _fetch.TruncateTo;
        _step.TakePayload = _fetch.IsTakingPayload;
        HighWatermark = Math.Max(HighWatermark, _fetch.HighWatermark);
    }

    private void OnPayloadTaken(QuorumInput.PayloadTaken taken)
    {
        if (Role == QuorumRole.Follower)
        {
            _fetch.OnPayloadTaken(taken.Snapshot);
            HighWatermark = Math.Max(HighWatermark, _fetch.HighWatermark);
        }
    }

    private void OnFailed(QuorumInput.Failed failed)
    {
        QuorumRequest request = failed.Request;
        bool wasFailing = _open.IsFailing(request.To);
        if (!_open.TryFail(request.To, request.Number, _now))
        {
            return;
        }

        if (request is QuorumRequest.Vote { IsPreVote: true } && failed.Failure == RequestFailure.Unsupported)
        {
            _election.OnPreVoteUnsupported(_now);
        }
        else if (request is QuorumRequest.Vote { IsPreVote: false } vote && failed.Failure == RequestFailure.Refused)
        {
            // Counted as a refusal, so that candidates do not wait for the vote of a process that has ended.
            _election.OnVote(vote, isGranted: false, _now);
        }
        else if (Role == QuorumRole.Follower && request.To == Leader)
        {
            _fetch.OnContactLost();
            if (failed.Failure == RequestFailure.Disconnected && !wasFailing)
            {
                // Retried immediately, which shows whether the process still exists.
                _open.Forget(Leader);
            }
            else if (failed.Failure == RequestFailure.Refused && _options.DeathDetectionEnabled)
            {
                _election.OnLeaderDead(MayStand, _now);
            }
        }
    }

    private void OnLeaderSilent(QuorumInput.LeaderSilent silent)
    {
        if (LastHeardLeader is { } heard && heard.Id == silent.Leader && heard.At > silent.Since)
        {
            return;
        }

        if (MayStand)
        {
            _election.OnLeaderSilent(silent.Leader, _now);
        }
        else if (Leader == silent.Leader || Leader == BrokerId.None)
        {
            // An observer looks for the successor. The bootstrap server that it asked last may be the silent node.
            _open.Suspect(silent.Leader);
            _search.StopWaiting();
        }
    }

    // ---- Time

    /// <summary>
    /// When the leader must resign unless it gets requests, because another leader may have been elected by then.
    /// </summary>
    private MonotonicTime SteppingDownAt() => Role == QuorumRole.Leader
        ? _progress.HeardOfMajority(Voters) + ResignationTimeout
        : MonotonicTime.Never;

    private void OnTime()
    {
        if (_now >= SteppingDownAt())
        {
            Resign();
        }

        if (_now >= _election.Deadline)
        {
            _election.OnTimeout(MayStand, _now);
            FollowElection();
        }
    }

    private void SendRequests()
    {
        switch (Role)
        {
            case QuorumRole.Prospective or QuorumRole.Candidate:
                foreach (Voter voter in _election.Unanswered)
                {
                    TrySend(voter.Key.Id, (to, number) => new QuorumRequest.Vote(
                        to, number, Epoch, voter.Key, _log.End, Role == QuorumRole.Prospective));
                }

                break;
            case QuorumRole.Leader:
                foreach (Voter voter in Voters.Voters.Where(voter => !voter.Is(_options.Self)))
                {
                    TrySend(
                        voter.Key.Id,
                        (to, number) => new QuorumRequest.BeginEpoch(to, number, Epoch, voter.Key),
                        notBefore: _progress.Find(voter)?.LastFetch + (_options.FetchTimeout / 2));
                }

                break;
            case QuorumRole.Resigned:
                foreach (ReplicaKey voter in _notNotified)
                {
                    TrySend(voter.Id, (to, number) => new QuorumRequest.EndEpoch(to, number, Epoch, _successors));
                }

                break;
            case QuorumRole.Follower when _step.TruncateTo is null && !_fetch.IsTakingPayload:
                TrySend(Leader, NewFetch, _fetch.NotBefore);
                if (_open.IsFailing(Leader))
                {
                    Search();
                }

                break;
            case QuorumRole.Unattached:
                Search();
                break;
        }
    }

    private void Search()
    {
        if (_search.Next(Voters, Leader, _now, out MonotonicTime next) is { } peer)
        {
            _step.Send(NewFetch(peer, _open.Open(peer, _now)));
        }

        _nextRequest = Earlier(_nextRequest, next);
    }

    private QuorumRequest NewFetch(BrokerId to, long number)
    {
        if (to == Leader && _fetch.MustCheck)
        {
            LogPosition before = _log.Applied with { EndOffset = _log.Applied.EndOffset - 1 };
            return new QuorumRequest.Fetch(to, number, Epoch, before, HighWatermark, MayWait: false) { IsCheck = true };
        }

        return _fetch.Snapshot is { } snapshot && to == Leader
            ? new QuorumRequest.FetchSnapshot(to, number, Epoch, snapshot)
            : new QuorumRequest.Fetch(to, number, Epoch, _log.End, HighWatermark, MayWait: to == Leader);
    }

    private void TrySend(
        BrokerId peer, Func<BrokerId, long, QuorumRequest> request, MonotonicTime? notBefore = null)
    {
        MonotonicTime next = _open.NextTo(peer);
        if (notBefore is { } wanted && wanted > next)
        {
            next = wanted;
        }

        if (next <= _now)
        {
            _step.Send(request(peer, _open.Open(peer, _now)));
            next = _open.NextTo(peer);
        }

        _nextRequest = Earlier(_nextRequest, next);
    }
}
