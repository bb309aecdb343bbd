using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>What the controller needs to know about the quorum. Called only from its mailbox.</summary>
public interface IQuorumMembership
{
    /// <summary>The current voters; each must support a feature level before it is finalized.</summary>
    IEnumerable<BrokerId> Voters { get; }

    /// <summary>
    /// <c>kraft.version</c>: 0 if the voters are configured statically, 1 if they are in the log (KIP-853).
    /// </summary>
    short KRaftVersion { get; }

    /// <summary>Why the quorum cannot be upgraded to a level of <c>kraft.version</c>; null if it can.</summary>
    string? LackFor(short kraftVersion);
}
