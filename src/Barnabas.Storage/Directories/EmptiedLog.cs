using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>What the checkpoints say of a log whose folder has no records any more.</summary>
/// <param name="LogEnd">Exact after a clean shutdown; otherwise it may be too low.</param>
/// <param name="LastEpoch">The leader epoch of the last record.</param>
public sealed record EmptiedLog(Offset LogEnd, EpochEntry LastEpoch)
{
    /// <summary>Null if the folder has records or cannot be read, or if its end is unknown. Blocks.</summary>
    internal static EmptiedLog? Find(IDisk disk, string folder, Offset knownEnd)
    {
        try
        {
            return TruncatedRecords.SizeOf(disk, folder) == 0
                && LeaderEpochCheckpoint.ReadLastBefore(disk, folder, knownEnd) is { } last
                    ? new EmptiedLog(knownEnd, last)
                    : null;
        }
        catch (DiskException)
        {
            return null;
        }
    }
}
