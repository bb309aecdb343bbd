using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>How far a follower is behind its leader.</summary>
/// <param name="Records">-1 if it has not fetched from this leader.</param>
/// <param name="Behind">The time since it last had all records: zero if it has them, null if it never had.</param>
public readonly record struct FollowerLag(BrokerId Id, long Records, TimeSpan? Behind);
