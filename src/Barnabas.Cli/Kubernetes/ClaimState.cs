namespace Barnabas.Cli;

/// <summary>What is recorded on a volume claim about the node that uses it.</summary>
internal enum ClaimState
{
    /// <summary>No node has looked at the volume yet.</summary>
    Unknown,

    /// <summary>The node has found no data, and waits for a cluster id.</summary>
    Empty,

    /// <summary>The volume is filled from a backup, and its node waits until all others are.</summary>
    Restored,

    /// <summary>The volume is formatted, and its broker has not been given a share of the replicas yet.</summary>
    Joined,

    Member,

    /// <summary>The node was drained and stopped by a scale-down.</summary>
    Removed,
}
