using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// What decides the result of a fetch beside its partitions. If it differs between two requests of a session, all
/// partitions are read again.
/// </summary>
/// <param name="Follower">Null for a consumer.</param>
/// <param name="Sender">Identifies the principal; only compared.</param>
/// <param name="Rules">Identifies the ACLs; only compared.</param>
public readonly record struct SessionReader(
    FetchIsolation Isolation, BrokerId? Follower, long BrokerEpoch, object? Sender, object? Rules);
