namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>How the tree at a broker's start relates to the metadata that its last process has seen.</summary>
internal enum TreeAge
{
    Current,

    /// <summary>That process followed a quorum, which may not have written everything to the tree.</summary>
    MayLagQuorum,

    /// <summary>The tree is older.</summary>
    Restored,
}
