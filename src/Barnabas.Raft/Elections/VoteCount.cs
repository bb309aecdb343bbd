namespace Barnabas.Raft;

/// <summary>
/// Counts the votes of an election. Votes are counted by node id and directory, because a node with a new disk is
/// another voter.
/// </summary>
internal sealed class VoteCount
{
    private readonly SortedDictionary<ReplicaKey, bool> _votes = [];

    /// <summary>Starts a new election, in which this replica votes for itself.</summary>
    public void Start(ReplicaKey self)
    {
        _votes.Clear();
        _votes.Add(self, true);
    }

    public void Record(ReplicaKey voter, bool isGranted) => _votes[voter] = isGranted;

    /// <summary>Counts a voter as refusing, unless it has responded.</summary>
    public void GiveUpOn(Voter voter)
    {
        if (Find(voter) is null)
        {
            Record(voter.Key, isGranted: false);
        }
    }

    /// <summary>The voters that have refused are asked again.</summary>
    public void ForgetRefusals()
    {
        foreach (ReplicaKey voter in _votes.Keys.Where(voter => !_votes[voter]).ToList())
        {
            _votes.Remove(voter);
        }
    }

    public bool IsWon(VoterSet voters) => CountGranted(voters) >= voters.Majority;

    /// <summary>True if the outstanding votes are not sufficient for a majority.</summary>
    public bool IsLost(VoterSet voters) => CountGranted(voters) + Open(voters).Count() < voters.Majority;

    /// <summary>The voters that have not responded yet.</summary>
    public IEnumerable<Voter> Open(VoterSet voters) => voters.Voters.Where(voter => Find(voter) is null);

    /// <summary>The voters that have granted their vote.</summary>
    public IReadOnlyList<Kernel.BrokerId> Granting(VoterSet voters) =>
        [.. voters.Voters.Where(voter => Find(voter) == true).Select(static voter => voter.Key.Id)];

    private int CountGranted(VoterSet voters) => voters.Voters.Count(voter => Find(voter) == true);

    private bool? Find(Voter voter)
    {
        foreach ((ReplicaKey replica, bool isGranted) in _votes)
        {
            if (voter.Is(replica))
            {
                return isGranted;
            }
        }

        return null;
    }
}
