using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Offsets that are in remote storage.</summary>
/// <param name="End">Exclusive.</param>
/// <param name="LastEpoch">That of the last offset. It shows whether a log still has the same records.</param>
public sealed record CopiedRange(Offset From, Offset End, LeaderEpoch LastEpoch);
