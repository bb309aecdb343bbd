namespace Barnabas.Storage;

/// <summary>
/// Space for a segment is reserved ahead in large steps, so that the appends of a busy partition rarely meet the
/// kernel's allocation of blocks. A reservation can itself wait for a busy device, so there is none for the first part
/// of a segment, which is all that most quiet partitions have.
/// </summary>
internal static class SegmentSpace
{
    private const int UnreservedMin = 4 * 1024;
    private const int UnreservedFraction = 64;
    private const int StepMin = 64 * 1024;
    private const int StepMax = 16 * 1024 * 1024;

    /// <summary>The length to reserve before an append, in bytes; null if there is enough.</summary>
    /// <param name="wholeAtOnce"><c>preallocate</c> of the topic.</param>
    public static long? ToReserve(int size, int appendBytes, long reserved, int segmentBytes, bool wholeAtOnce)
    {
        long needed = size + (long)appendBytes;
        int unreserved = Math.Clamp(segmentBytes / UnreservedFraction, UnreservedMin, StepMax);
        if (needed <= reserved || (needed <= unreserved && !wholeAtOnce))
        {
            return null;
        }

        long step = wholeAtOnce ? segmentBytes : Math.Clamp(size, StepMin, StepMax);
        return Math.Max(needed, Math.Min(size + step, segmentBytes));
    }
}
