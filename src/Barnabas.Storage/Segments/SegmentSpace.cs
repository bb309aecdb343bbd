namespace Barnabas.Storage;

/// <summary>
/// Space for a segment is reserved ahead in growing steps, so that idle partitions need little and busy ones reserve
/// rarely. Nothing is reserved for the first few records.
/// </summary>
internal static class SegmentSpace
{
    private const int ReserveFrom = 4 * 1024;
    private const int StepMin = 64 * 1024;
    private const int StepMax = 16 * 1024 * 1024;

    /// <summary>The length to reserve before an append, in bytes; null if there is enough.</summary>
    /// <param name="wholeAtOnce"><c>preallocate</c> of the topic.</param>
    public static long? ToReserve(int size, int appendBytes, long reserved, int segmentBytes, bool wholeAtOnce)
    {
        long needed = size + (long)appendBytes;
        if (needed <= reserved || (needed <= ReserveFrom && !wholeAtOnce))
        {
            return null;
        }

        long step = wholeAtOnce ? segmentBytes : Math.Clamp(size, StepMin, StepMax);
        return Math.Max(needed, Math.Min(size + step, segmentBytes));
    }
}
