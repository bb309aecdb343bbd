namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>How the tree at a broker's start relates to the metadata that its last process has seen.</summary>
internal enum TreeAge
{
    Current,

    /// <summary>That process followed a quorum, which may not have written everything to the tree.</summary>
    MayLagQuorum,

    /// <summary>
    /// That process was Apache Kafka, and may have stopped before a restore that is over. The states are from
    /// after that restore, but the tree may lack this broker's topics and their configurations.
    /// </summary>
    RestoredEarlier,

    /// <summary>The tree is older.</summary>
    Restored,
}
