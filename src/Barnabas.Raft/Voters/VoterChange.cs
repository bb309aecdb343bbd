namespace Barnabas.Raft;

/// <summary>A requested change of the voters (KIP-853).</summary>
public abstract record VoterChange
{
    /// <summary>An observer becomes a voter.</summary>
    /// <param name="AnswerWhenCommitted">
    /// If false, the request is answered when the change is in the leader's log.
    /// </param>
    public sealed record Add(Voter Voter, bool AnswerWhenCommitted) : VoterChange;

    /// <summary>A voter becomes an observer.</summary>
    public sealed record Remove(ReplicaKey Voter) : VoterChange;

    /// <summary>A voter sends its endpoints and supported levels of kraft.version.</summary>
    public sealed record Update(Voter Voter) : VoterChange;
}
