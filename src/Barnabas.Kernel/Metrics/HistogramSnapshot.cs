using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The state of a <see cref="Histogram"/> at a moment.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HistogramSnapshot
{
    private readonly long[] _counts;

    internal HistogramSnapshot(long[] counts, long sum)
    {
        // Trailing empty buckets are dropped: most values are small, and snapshots are kept.
        _counts = counts[..(Array.FindLastIndex(counts, static count => count != 0) + 1)];
        Sum = sum;
        foreach (long count in counts)
        {
            Count += count;
        }
    }

    /// <summary>How many values were recorded.</summary>
    public long Count { get; }

    public long Sum { get; }

    /// <summary>The buckets that have values, each with the highest value that belongs to it.</summary>
    public IEnumerable<(long Highest, long Count)> Buckets() => _counts
        .Select(static (count, bucket) => (Highest: Histogram.HighestIn(bucket), Count: count))
        .Where(static bucket => bucket.Count > 0);

    /// <summary>The values recorded since an earlier snapshot of the same histogram.</summary>
    public HistogramSnapshot Since(HistogramSnapshot earlier)
    {
        long[] counts = [.. _counts];
        for (int bucket = 0; bucket < earlier._counts.Length; bucket++)
        {
            counts[bucket] -= earlier._counts[bucket];
        }

        return new HistogramSnapshot(counts, Sum - earlier.Sum);
    }

    /// <summary>The quantile, at most 1/16 too large; 0 if there are no values.</summary>
    /// <param name="share">From 0 to 1: 0.99 for the 99th percentile.</param>
    public long Quantile(double share)
    {
        long rank = (long)Math.Ceiling(Count * Math.Clamp(share, 0, 1));
        long seen = 0;
        for (int bucket = 0; bucket < _counts.Length; bucket++)
        {
            seen += _counts[bucket];
            if (seen >= rank && seen > 0)
            {
                return Histogram.HighestIn(bucket);
            }
        }

        return 0;
    }
}
