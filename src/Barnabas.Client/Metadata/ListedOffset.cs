using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The result of ListOffsets for one partition.</summary>
/// <param name="Offset">
/// The offset; null if no record matches, for example if all are older than the requested timestamp.
/// </param>
/// <param name="TimestampMs">
/// The timestamp of the record in milliseconds since 1970; -1 for the start and end of the log.
/// </param>
/// <param name="LeaderEpoch">The leader epoch of the record; -1 if unknown.</param>
public readonly record struct ListedOffset(Offset? Offset, long TimestampMs, LeaderEpoch LeaderEpoch);
