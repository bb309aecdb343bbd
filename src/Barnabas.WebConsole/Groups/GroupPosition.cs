using Barnabas.Kernel;

namespace Barnabas.WebConsole;

/// <summary>The committed offset of a group in a partition, or the start offset of a share group.</summary>
/// <param name="ReportedLag">
/// What the broker has counted for a share group, which may have finished later records; otherwise negative.
/// </param>
internal sealed record GroupPosition(TopicPartition Partition, long Offset, long ReportedLag = -1)
{
    /// <summary>Null if the end of the partition is unknown.</summary>
    public long? Lag(long? end) =>
        ReportedLag >= 0 ? ReportedLag : end is { } known ? Math.Max(0, known - Offset) : null;

    /// <summary>Null if there are none, or one is unknown: a part of the sum would look like progress.</summary>
    public static long? Sum(IEnumerable<long?> lags)
    {
        long? sum = null;
        foreach (long? lag in lags)
        {
            if (lag is null)
            {
                return null;
            }

            sum = sum.GetValueOrDefault() + lag;
        }

        return sum;
    }
}
