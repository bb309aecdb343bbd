using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The segments that a log had before its active one. They show if files were deleted or truncated from outside,
/// which otherwise looks like retention or compaction (I-56).
/// </summary>
/// <param name="FirstBase">The base offset of the oldest.</param>
/// <param name="Bytes">The sum of their sizes; zero while a compaction may change it.</param>
internal sealed record SealedSegments(Offset FirstBase, long Bytes)
{
    /// <summary>Null if there are none below this base offset.</summary>
    public static SealedSegments? Below(Offset activeBase, ReadOnlySpan<Segment> segments, bool isBeingCompacted)
    {
        long bytes = 0;
        int count = 0;
        for (; count < segments.Length - 1 && segments[count].BaseOffset < activeBase; count++)
        {
            bytes += segments[count].Size;
        }

        return count == 0 ? null : new SealedSegments(segments[0].BaseOffset, isBeingCompacted ? 0 : bytes);
    }

    /// <summary>Describes the oldest records that are gone; null if there are none.</summary>
    /// <param name="firstFound">The base offset of the oldest segment on the disk.</param>
    /// <param name="logStart">From the checkpoint. The records below it were deleted on request.</param>
    public string? FindMissingStart(Offset firstFound, Offset logStart) =>
        Offset.Max(FirstBase, logStart) is var start && firstFound > start
            ? $"offsets {start} to {firstFound.Value - 1} are missing: the oldest segment files were deleted"
            : null;
}
