using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Where a log ends that cannot be served, so that it can still be compared with other replicas.</summary>
/// <param name="LastEpoch">That of its last record; None if there is no record.</param>
public sealed record LogTail(EpochEntry LastEpoch, Offset HighWatermark, Offset LogEnd)
{
    public static LogTail Of(LeaderEpochCache epochs, Offset highWatermark, Offset logEnd)
    {
        EpochEntry none = new(LeaderEpoch.None, logEnd);
        EpochEntry last = epochs.Entries.ToArray().LastOrDefault(entry => entry.StartOffset < logEnd, none);
        return new LogTail(last, Offset.Min(highWatermark, logEnd), logEnd);
    }
}
