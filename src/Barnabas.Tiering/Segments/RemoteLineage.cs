using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>
/// The remote segments that belong to one replica's log. A segment and a log that have the same leader epoch at an
/// offset are equal up to it (I-01). Pure.
/// </summary>
public sealed class RemoteLineage(RemoteSegments segments, EpochEntry[] epochs, Offset logEnd)
{
    private static readonly Comparer<EpochEntry> ByEpoch =
        Comparer<EpochEntry>.Create(static (one, other) => one.Epoch.CompareTo(other.Epoch));

    public RemoteSegments Segments => segments;

    public ReadOnlySpan<EpochEntry> Epochs => epochs;

    public static RemoteLineage Of(RemoteSegments segments, PartitionLog log)
    {
        // The end first: an epoch that begins later must not extend the one before it.
        Offset end = log.LogEndOffset;
        return new(segments, log.LeaderEpochs.Entries.ToArray(), end);
    }

    /// <summary>The piece that contains an offset, or else the next one; null if there is none.</summary>
    public RemotePiece? Find(Offset offset)
    {
        RemotePiece? best = null;
        foreach (RemoteSegment segment in segments.After(offset))
        {
            if (best is not null && (best.From == offset || segment.End - best.From > segments.OffsetsMax))
            {
                break;
            }

            (Offset from, Offset end) = (Offset.Max(offset, segment.Start), SharedEnd(segment));
            if (from < end && (best is null || from < best.From))
            {
                best = new(segment, from, end);
            }
        }

        return best;
    }

    /// <summary>The pieces from an offset on, without overlaps. There may be holes between them.</summary>
    public IEnumerable<RemotePiece> From(Offset offset)
    {
        for (RemotePiece? piece = Find(offset); piece is not null; piece = Find(piece.End))
        {
            yield return piece;
        }
    }

    /// <summary>The pieces that begin at an offset. There are several if leaders have uploaded it again.</summary>
    public IEnumerable<RemotePiece> PiecesAt(Offset offset) => segments.At(offset)
        .Select(segment => new RemotePiece(segment, offset, SharedEnd(segment)))
        .Where(static piece => piece.From < piece.End);

    /// <summary>
    /// The segments that contain an offset and belong to the log as a whole. Only those count as copies, because a new
    /// follower needs the producer state at the end of one. Discarded segments do not.
    /// </summary>
    public IEnumerable<RemoteSegment> CopiesAt(Offset offset) =>
        segments.At(offset).Where(segment => SharedEnd(segment) == segment.End && !segments.IsDiscarded(segment));

    /// <summary>How far copies cover the log from an offset on, without a hole.</summary>
    public CopiedRange CopiedFrom(Offset offset)
    {
        CopiedRange range = new(offset, offset, LeaderEpoch.None);
        while (CopiesAt(range.End).FirstOrDefault() is { } next)
        {
            range = new(offset, next.End, next.LastEpoch);
        }

        return range;
    }

    /// <summary>
    /// The pieces from an offset on that earlier leaders have uploaded and that the log lacks. Only committed records
    /// are uploaded, so the log has lost them.
    /// </summary>
    public IEnumerable<RemotePiece> FindLost(Offset offset, LeaderEpoch current) => segments.After(offset)
        .Where(segment => segment.LastEpoch < current && SharedEnd(segment) < segment.End)
        .Select(segment => new RemotePiece(segment, Offset.Max(offset, SharedEnd(segment)), segment.End));

    /// <summary>The first offsets of a range that no segment has, although one has earlier offsets of it.</summary>
    public (Offset From, Offset End)? FindHole(Offset offset, Offset end)
    {
        if (Find(offset)?.End is not { } covered)
        {
            return null;
        }

        // One pass settles the usual case, without a search for each piece.
        foreach (RemoteSegment segment in segments.After(covered))
        {
            covered = segment.Start <= covered ? Offset.Max(covered, SharedEnd(segment)) : covered;
        }

        RemotePiece? next = Find(covered);
        for (; next?.From == covered; next = Find(covered))
        {
            covered = next.End;
        }

        return covered < end ? (covered, Offset.Min(next?.From ?? end, end)) : null;
    }

    /// <summary>The epochs of remote records that precede those of the log, whose epoch file was rebuilt.</summary>
    public EpochEntry[] FindEarlierEpochs(Offset logStart)
    {
        Stack<EpochEntry> found = [];
        EpochEntry first = epochs is [var known, ..] ? known : new(new(int.MaxValue), logEnd);
        while (first.StartOffset > logStart)
        {
            Offset last = first.StartOffset + -1;
            // Of two histories, that of the later leader has replaced the other.
            if (segments.At(last).Where(remoteSegment =>
                remoteSegment.Epochs[0].StartOffset <= last && remoteSegment.EpochAt(last) <= first.Epoch)
                .MaxBy(remoteSegment => remoteSegment.EpochAt(last)) is not { } segment)
            {
                break;
            }

            first = segment.Epochs.Last(entry => entry.StartOffset <= last);
            found.Push(first);
        }

        return [.. found];
    }

    private Offset SharedEnd(RemoteSegment segment)
    {
        Offset end = segment.End;
        for (int i = segment.Epochs.Length - 1; i >= 0; i--)
        {
            EpochEntry entry = segment.Epochs[i];
            int at = Array.BinarySearch(epochs, entry, ByEpoch);
            if (at >= 0)
            {
                Offset shared = Offset.Min(end, at + 1 < epochs.Length ? epochs[at + 1].StartOffset : logEnd);
                if (shared > Offset.Max(entry.StartOffset, epochs[at].StartOffset))
                {
                    return shared;
                }
            }

            end = entry.StartOffset;
        }

        return segment.Start;
    }
}
