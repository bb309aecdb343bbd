namespace Barnabas.Broker;

/// <summary>What a broker in ZooKeeper mode adds to its report for the health checks. From any thread.</summary>
internal interface IZooKeeperStatus
{
    /// <summary>True if a KRaft controller has taken over.</summary>
    bool IsMigrating();

    /// <summary>Why ZooKeeper cannot be reached; null if it can, or is not needed.</summary>
    string? Disconnected();
}
