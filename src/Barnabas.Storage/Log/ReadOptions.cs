namespace Barnabas.Storage;

/// <summary>How a log is read.</summary>
/// <param name="MayWait">If false, <see cref="LogRead.Cold"/> is returned instead of waiting for the device.</param>
/// <param name="IsForFollower">The reader validates every batch itself.</param>
internal readonly record struct ReadOptions(bool MayWait, bool IsForFollower);
