namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Whether a broker can use ZooKeeper. The values are sent in heartbeats.</summary>
internal enum TreeAccess
{
    /// <summary>Also assumed of Apache Kafka and of earlier releases, which report nothing.</summary>
    Connected = 0,

    /// <summary>It is connected to no server, or to one whose tree it has not accepted.</summary>
    Disconnected = 1,

    /// <summary>It has noticed a restore, and obeys no controller in ZooKeeper until its restart.</summary>
    Refused = 2,
}
