using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>The records with which a log can continue that is not opened, because later ones may be missing.</summary>
/// <param name="Epochs">Those that have records, oldest first; at least one.</param>
public sealed record UnopenedLog(IReadOnlyList<EpochEntry> Epochs, Offset LogStart, Offset HighWatermark, Offset LogEnd)
{
    /// <summary>
    /// Where the log ends if it continues. After a clean shutdown that includes the valid batches after a wrong
    /// checksum, which Apache Kafka keeps too. They do not count in a comparison, since readers stop before them.
    /// </summary>
    public Offset KeptEnd { get => Offset.Max(field, LogEnd); init; }

    /// <summary>
    /// Reads the segments that recovery would, up to the first damage. Null if no record is readable, or the offsets
    /// cannot be trusted. Blocks; throws <see cref="DiskException"/>.
    /// </summary>
    internal static UnopenedLog? Find(IDisk disk, LogOpening opening)
    {
        PartitionFiles files = PartitionFiles.From(opening.Names);
        List<Offset> segments = files.Segments;
        int first = Math.Max(0, segments.FindLastIndex(segment => segment <= opening.TrustedEnd));
        HeaderCorrections corrections = new(disk, opening, segments[Math.Max(0, first - 1)..]);
        Offset knownEnd = opening.MayHaveGaps ? Offset.Zero : opening.RecoveryPoint;
        Offset closedEnd = opening.CleanShutdown ? opening.RecoveryPoint : Offset.Zero;
        Scan Read(List<Offset> part, Offset passesDamageTo = default) =>
            new Scan(disk, opening, corrections, knownEnd, passesDamageTo).Run(part);

        Scan scan = Read(segments[first..]);
        if (scan.End < opening.RecoveryPoint)
        {
            // Flushed records are gone, so those before them are no longer trusted, and a gap is accepted.
            opening = opening with { CleanShutdown = false, RecoveryPoint = default, AcceptedLoss = AcceptedLoss.Any };
            scan = Read(segments[first..]);
        }

        while (scan.Epochs is [] && first > 0)
        {
            scan = Read([segments[--first]]);
        }

        if (scan.Epochs is not [var oldest, ..] || HasWrongOffset(opening, scan))
        {
            return null;
        }

        Scan kept = scan.End < closedEnd ? Read(segments[first..], closedEnd) : scan;
        List<EpochEntry> earlier = new EpochRecovery(disk).TryLoad(opening, files)
            ? LeaderEpochCheckpoint.ReadBefore(disk, opening.Directory, oldest.StartOffset)
            : new BatchHeaders(disk, opening).ReadEpochs(segments[..first]);
        return new UnopenedLog(
            Join(earlier, scan.Epochs),
            Offset.Min(Offset.Max(opening.LogStartOffset, segments[0]), scan.End),
            Offset.Min(opening.HighWatermark, scan.End),
            scan.End)
        {
            KeptEnd = kept.HasPassedDamage && kept.End <= closedEnd ? kept.End : scan.End,
        };
    }

    /// <summary>No checksum covers the offset of a batch. A closed log cannot end later without having grown.</summary>
    private static bool HasWrongOffset(LogOpening opening, Scan scan) =>
        opening is { CleanShutdown: true, RecoveryPoint.Value: > 0 }
        && scan.End > opening.RecoveryPoint
        && (opening.Validated is not { } closed || (closed.SegmentBase, closed.Position) == scan.Position);

    /// <summary>The stored epochs count only before the records that were read.</summary>
    private static List<EpochEntry> Join(List<EpochEntry> stored, List<EpochEntry> read) =>
        [.. stored.Where(entry => entry.Epoch <= read[0].Epoch).Concat(read).DistinctBy(static entry => entry.Epoch)];

    private sealed class Scan(
        IDisk disk, LogOpening opening, HeaderCorrections corrections, Offset knownEnd, Offset passesDamageTo)
    {
        /// <summary>The end before batches with wrong checksums, until a valid one has followed.</summary>
        private (Offset End, (Offset, long) Position, Offset? BeforeGap)? _beforeDamage;

        /// <summary>The end before the last batch, if a gap lies between them.</summary>
        private Offset? _beforeGap;

        public List<EpochEntry> Epochs { get; } = [];

        public Offset End { get; private set; }

        /// <summary>Where the last valid batch ends.</summary>
        public (Offset Segment, long Byte) Position { get; private set; }

        public bool HasPassedDamage { get; private set; }

        public Scan Run(List<Offset> segments)
        {
            Offset compactedTo = PartitionFiles.From(opening.Names).CompactedTo;
            bool Follows(Offset segment) =>
                segment == segments[0]
                || segment == End
                || (segment > End && _beforeDamage is null && opening.AllowsGapBefore(segment, compactedTo));

            if (!segments.TrueForAll(segment => Follows(segment) && TryRead(segment)) || _beforeDamage is not null)
            {
                (End, Position, _beforeGap) = _beforeDamage ?? (End, Position, _beforeGap);
                // Beside damage, a gap is more likely a wrong offset than compaction.
                End = _beforeGap ?? End;
                Epochs.RemoveAll(entry => entry.StartOffset >= End);
            }

            return this;
        }

        private bool TryRead(Offset segment)
        {
            string path = SegmentFileNames.PathOf(opening.Directory, segment, SegmentFileNames.Log);
            using IDiskFile file = disk.Open(path, FileOpening.Read);
            (End, Position, _beforeGap) = (segment, (segment, 0), null);
            byte[] large = [];
            BatchScanner scanner = new(file, new byte[256 * 1024], 0, file.Length);
            while (scanner.MoveNext())
            {
                BatchHeader header = corrections.Apply(BatchHeader.Of(scanner.Current, segment, scanner.Position));
                if (header.FindMisorder(End, LeaderEpoch.None, knownEnd) is not null
                    || (_beforeDamage is not null && header.BaseOffset != End))
                {
                    return false;
                }

                // The index of aborted transactions would be rebuilt from a damaged marker.
                bool mayBeMarker = scanner.Current.IsControl || scanner.Current.IsTransactional;
                if (header.NextOffset <= opening.TrustedEnd || scanner.ReadWhole(ref large).IsCrcValid())
                {
                    HasPassedDamage |= _beforeDamage is not null;
                    _beforeDamage = null;
                }
                else if (header.NextOffset <= passesDamageTo && !mayBeMarker)
                {
                    _beforeDamage ??= (End, Position, _beforeGap);
                }
                else
                {
                    return false;
                }

                if (Epochs.Count == 0 || (header.Epoch != Epochs[^1].Epoch && header.Epoch.Value >= 0))
                {
                    Epochs.RemoveAll(entry => entry.Epoch >= header.Epoch);
                    Epochs.Add(new EpochEntry(header.Epoch, header.BaseOffset));
                }

                _beforeGap = header.BaseOffset > End ? End : null;
                (End, Position) = (header.NextOffset, (segment, scanner.Position + scanner.Size));
            }

            return scanner.End == ScanEnd.Complete;
        }
    }
}
