using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Looks for the remote copies of one replica's segments in the store, before local retention may delete them. The
/// metadata are not enough: the uploader may have used another store. On the tiering mailbox.
/// </summary>
internal sealed class CopyVerifier(TieringContext context, RemoteWorkers workers, TopicPartition partition)
{
    private const int SegmentsPerRound = 200;

    /// <summary>The time that a leader gets to upload the records of a marked segment again.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly RemoteRetry _retry = new(context, "verify the uploads of", partition, errors: null);
    private (Offset At, MonotonicTime Since)? _waiting;

    public string? Problem => _retry.Problem;

    /// <summary>A leader whose local log starts after a marked segment never uploads its records again.</summary>
    public string? MissingUpload => _waiting is { } waiting && context.Now - waiting.Since > Patience
        ? $"the copy of offset {waiting.At} was marked for deletion and not uploaded again, so broker "
            + $"{context.Cluster.Self} keeps its segments from there on. Let it lead until it has uploaded them"
        : null;

    /// <param name="isCurrent">False once remote storage was turned off: the result is then outdated.</param>
    public void Run(PartitionLog log, RemoteLineage lineage, Func<bool> isCurrent)
    {
        // Copies that were seen have been deleted since. Those that replace them must be looked for.
        if (log.Local.VerifiedEnd > log.Local.CopiedEnd)
        {
            log.Local.SetVerified(null);
        }

        if (context.StoreStatus != StoreStatus.Confirmed)
        {
            log.Local.SetVerified(null);
            return;
        }

        if (!_retry.MayBegin)
        {
            return;
        }

        (Offset start, Offset from) = (log.Local.Start, log.Local.VerifiedEnd);
        bool hasCopy = lineage.CopiesAt(from).Any();
        _waiting = hasCopy || !AwaitsUpload(log, lineage.Segments, from) ? null
            : _waiting?.At == from ? _waiting
            : (from, context.Now);
        if (!hasCopy)
        {
            _retry.End(null);
            return;
        }

        RemoteSegment? last = null;
        _retry.Begin();
        workers.Run(
            () =>
            {
                for (int i = 0; i < SegmentsPerRound && Verify(lineage, last?.End ?? from) is { } next; i++)
                {
                    last = next;
                }
            },
            problem =>
            {
                if (last is not null && isCurrent() && context.StoreStatus == StoreStatus.Confirmed)
                {
                    log.Local.SetVerified(new(start, last.End, last.LastEpoch));
                }

                // Retention may have deleted the segment meanwhile.
                _retry.End((last?.End ?? from) < log.LogStartOffset ? null : problem);
            });
    }

    private static bool AwaitsUpload(PartitionLog log, RemoteSegments segments, Offset offset) =>
        log.Config.Tiering is { IsCopyDisabled: false } && offset < log.ActiveSegmentBase
        && segments.At(offset).Any(segments.IsDiscarded);

    /// <summary>A copy of an offset that is in the store; null if the metadata have none.</summary>
    private RemoteSegment? Verify(RemoteLineage lineage, Offset offset) =>
        RemoteCopies.UseAny(lineage.CopiesAt(offset).Where(segment => Stays(lineage.Segments, segment)), segment =>
            SizeOf(lineage.Segments.Locate(segment)) is var size && size < segment.Size
                ? throw new StoreException(
                    StoreError.Damaged,
                    $"remote segment {segment.Start}-{segment.Id} has {size} bytes instead of {segment.Size}")
                : segment);

    private bool Stays(RemoteSegments segments, RemoteSegment segment)
    {
        bool isMarked = DiscardMarkers.Exists(context, segments.Locate(segment));
        if (isMarked)
        {
            // So that a leader uploads its records again.
            segments.NoteDiscarded(segment);
        }

        return !isMarked;
    }

    private long SizeOf(StoredSegment segment)
    {
        try
        {
            return context.Store.SizeOf(segment);
        }
        catch (StoreException failure) when (failure.Error == StoreError.Unavailable)
        {
            throw new StoreException(
                failure.Error, $"{context.Store.KeysOf(segment).First()} cannot be read: {failure.Message}", failure);
        }
    }
}
