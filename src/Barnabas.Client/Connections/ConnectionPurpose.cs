namespace Barnabas.Client;

/// <summary>
/// The purpose of a connection. A broker answers the requests of one connection in order. A heartbeat would be late
/// behind a fetch that waits for data or a JoinGroup that waits for other members, so these use separate connections.
/// </summary>
internal enum ConnectionPurpose
{
    /// <summary>Metadata, produce, fetch, admin.</summary>
    Data,

    /// <summary>Requests to group and transaction coordinators.</summary>
    Coordination,

    /// <summary>Other requests about a group while the response to a JoinGroup is still outstanding.</summary>
    DuringJoin,

    /// <summary>A tool reads whole replicas. A quota then delays everything else on the connection.</summary>
    ReplicaReads,

    /// <summary>Metadata while a response is overdue, which must not wait behind that.</summary>
    Failover,
}
