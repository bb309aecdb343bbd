using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// Compensates for a disk that a voter cannot rely on (<see cref="VoterDoubts"/>): the voter first learns the epochs
/// and log ends of the other voters, and then supports only a candidate that is behind none of them.
/// </summary>
/// <remarks>
/// A committed record was on a majority of the disks. If this disk has lost it, a single other voter may have it now,
/// so all of them must be heard from. Any candidate that got a forgotten vote is among them too, and reports at least
/// the epoch of that vote. No messages are needed for this: a replica without a leader keeps sending fetches and
/// pre-votes, which contain its epoch and the end of its log.
/// </remarks>
internal sealed class VoterSurvey(QuorumOptions options, VoterHistory voters, IQuorumLog log)
{
    private readonly SortedDictionary<BrokerId, LogPosition> _ends = [];
    private readonly SortedDictionary<BrokerId, MonotonicTime> _contacts = [];
    private MonotonicTime _started;
    private int _epoch;

    public VoterDoubts Doubts { get; private set; } = VoterDoubts.None;

    public bool IsOpen { get; private set; }

    /// <summary>
    /// Every start may follow a rollback, and a majority must be enough to start a cluster, so a silent voter is waited
    /// for only this long. One that answers gets the time to start and win an election, but not for ever: it may be
    /// unable to hear the others.
    /// </summary>
    private TimeSpan Grace => Doubts.MayBeRolledBack ? options.FetchTimeout * 2 : TimeSpan.Zero;

    private bool HasReason => Doubts.MayLackRecords || Doubts.FormerVoters.Count > 0;

    public void Start(VoterDoubts doubts, int epoch, MonotonicTime now)
    {
        Doubts = doubts;
        IsOpen = doubts.MayBeRolledBack || doubts.MayLackRecords || doubts.FormerVoters.Count > 0;
        (_epoch, _started) = (epoch, now);
    }

    /// <summary>This replica has everything that is committed.</summary>
    public void Close()
    {
        (Doubts, IsOpen) = (VoterDoubts.None, false);
        _ends.Clear();
        _contacts.Clear();
    }

    /// <summary>Any request or response has come from a replica.</summary>
    public void OnContact(BrokerId replica, MonotonicTime now)
    {
        if (IsOpen && voters.Current.Find(replica) is not null)
        {
            _contacts[replica] = now;
        }
    }

    /// <param name="end">The log of the replica ends here or earlier.</param>
    public void Note(BrokerId replica, int epoch, LogPosition end)
    {
        if (IsOpen && replica != options.Self.Id
            && (voters.Current.Find(replica) is not null || Doubts.FormerVoters.Contains(replica)))
        {
            // Only the first report: this replica remembers its votes in the epochs that begin after its start.
            _epoch = _ends.ContainsKey(replica) ? _epoch : Math.Max(_epoch, epoch);
            _ends[replica] = end;
        }
    }

    /// <summary>True if this replica may vote in an epoch for a candidate, which may be itself.</summary>
    public bool Allows(LogPosition candidate, int epoch, MonotonicTime now) =>
        candidate.CompareTo(log.Applied) >= 0
        && (!IsBinding(now)
            || (epoch > _epoch && !Unheard(now).Any() && !AheadOf(candidate, now).Any()));

    /// <summary>The voters that must be heard from before this replica votes.</summary>
    public IEnumerable<BrokerId> Unheard(MonotonicTime now)
    {
        return voters.Current.Voters
            .Select(static voter => voter.Key.Id)
            .Where(id => Doubts.MayLackRecords || IsInGrace(id, now))
            .Union(HasFormerMajority ? [] : Doubts.FormerVoters)
            .Where(id => id != options.Self.Id && !_ends.ContainsKey(id) && !options.AbsentVoters.Contains(id));
    }

    /// <summary>The voters that keep a log from being elected, because theirs were longer when last reported.</summary>
    public IEnumerable<BrokerId> AheadOf(LogPosition end, MonotonicTime now) =>
        _ends.Keys.Where(id => _ends[id].CompareTo(end) > 0 && (HasReason || IsInGrace(id, now)));

    private bool HasFormerMajority => Doubts.FormerVoters.Count(HasRecords) > Doubts.FormerVoters.Count / 2;

    private bool HasRecords(BrokerId voter) =>
        voter == options.Self.Id ? !Doubts.MayLackRecords : _ends.GetValueOrDefault(voter).EndOffset > 0;

    private bool IsBinding(MonotonicTime now) => HasReason || now < _started + (Grace * 4);

    private bool IsInGrace(BrokerId voter, MonotonicTime now) =>
        now < _started + (Grace * 4) && now < _contacts.GetValueOrDefault(voter, _started) + Grace;
}
