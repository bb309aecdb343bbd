using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The empty file for the next segment of a log. Housekeeping creates it without the gate, so that a roll only has to
/// rename it. Every release deletes it at a start, like any temporary file, and Apache Kafka ignores it.
/// </summary>
/// <remarks>
/// States: absent → (wanted →) ready → absent or wanted. Only housekeeping makes it ready, and only the writer of the
/// log ends that, so they never change the file at the same time.
/// </remarks>
internal sealed class SpareSegment(IDisk disk, string directory)
{
    public const string Name = "next-segment" + AtomicFile.TemporarySuffix;

    /// <summary>Housekeeping may never see the second half of a segment that lasts less than this.</summary>
    private const long ShortLifeMs = 10_000;

    private volatile Stage _stage;

    private enum Stage
    {
        Absent,
        Wanted,
        Ready,
    }

    private string Path => $"{directory}/{Name}";

    /// <summary>Creates the file if half of the active segment's size or time is used. Blocks.</summary>
    public void PrepareIfDue(Segment active, LogConfig config, long nowMs)
    {
        bool isHalfUsed = active.Size >= config.SegmentBytes / 2
            || (active.Size > 0 && nowMs - active.CreatedMs >= config.SegmentAgeMaxMs / 2);
        if (_stage == Stage.Ready || (_stage == Stage.Absent && !isHalfUsed))
        {
            return;
        }

        try
        {
            // Never truncated: after a power failure the name may still lead to the file of a segment.
            disk.DeleteFile(Path);
            disk.Open(Path, FileOpening.CreateOrKeep).Dispose();
            _stage = Stage.Ready;
        }
        catch (DiskException)
        {
            // The log may have been deleted or moved. If not, its roll creates the file and reports a failure.
        }
    }

    /// <summary>Gives a new segment its log file; false if there is no spare one. Under the gate.</summary>
    /// <param name="previousLifeMs">For how long the previous segment was active.</param>
    public bool TryMoveTo(string path, long previousLifeMs)
    {
        Stage next = previousLifeMs < ShortLifeMs ? Stage.Wanted : Stage.Absent;
        if (_stage != Stage.Ready)
        {
            Interlocked.CompareExchange(ref _stage, next, Stage.Absent);
            return false;
        }

        try
        {
            disk.Rename(Path, path);
            return true;
        }
        catch (DiskException failure) when (failure.Error == DiskError.NotFound)
        {
            return false;
        }
        finally
        {
            _stage = next;
        }
    }

    /// <summary>Before a clean shutdown. Under the gate.</summary>
    public void Remove()
    {
        if (_stage == Stage.Ready)
        {
            disk.DeleteFile(Path);
            _stage = Stage.Absent;
        }
    }
}
