using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Compares the files of a log with the <see cref="SealedSegments"/> that it had (I-56).</summary>
internal static class MissingSegments
{
    /// <summary>
    /// Describes the records before the active segment that are gone; null if there are none. Throws
    /// <see cref="LogDamagedException"/> unless the loss is accepted.
    /// </summary>
    /// <param name="bases">The base offsets of the segments on the disk.</param>
    public static string? Find(LogOpening opening, List<Offset> bases, Func<Offset, long> sizeOf)
    {
        if (opening.LastPosition is not { Sealed: { } expected } last || bases.Count == 0)
        {
            return null;
        }

        string? missing = expected.FindMissingStart(bases[0], opening.LogStartOffset);
        // Without the last segment, the log lacks its end, which recovery notices.
        if (bases[0] == expected.FirstBase
            && bases.IndexOf(last.SegmentBase) is >= 0 and int count
            && expected.Bytes - bases.Take(count).Sum(sizeOf) is > 0 and long lacking)
        {
            missing = $"{lacking} bytes before offset {last.SegmentBase} are missing: a segment file was deleted or "
                + "truncated";
        }

        return missing is null || opening.AcceptedLoss != AcceptedLoss.None
            ? missing
            : throw new LogDamagedException($"{opening.Directory}: {missing}") { LacksSealedSegments = true };
    }

    /// <summary>
    /// Creates an empty segment in the place of the oldest ones, and returns its base offset; null if none is needed.
    /// </summary>
    public static Offset? KeepStart(IDisk disk, LogOpening opening, Offset firstFound)
    {
        Offset first = opening.LastPosition!.Sealed!.FirstBase;
        if (firstFound <= first || opening.AcceptedLoss == AcceptedLoss.SealedSegmentsOfOnlyReplica)
        {
            return null;
        }

        string path = SegmentFileNames.PathOf(opening.Directory, first, SegmentFileNames.Log);
        disk.Open(path, FileOpening.CreateOrKeep).Dispose();
        disk.SyncDirectory(opening.Directory);
        return first;
    }
}
