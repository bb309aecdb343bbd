using System.Buffers;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>
/// Saves the committed records of a partition during one leadership. One caller at a time. Blocks, and throws
/// <see cref="StoreException"/> or <see cref="DiskException"/>.
/// </summary>
/// <param name="isLeader">Once it is false, what was read may have been truncated and written again.</param>
public sealed class LogBackup(LogFolder folder, ISegmentStore store, LeaderEpoch epoch, Func<bool> isLeader)
{
    private const int ChunkBytes = 8 << 20;
    private const int SmallChunkBytes = 256 << 10;

    /// <summary>After these, other partitions get their turn.</summary>
    private const int ChunksPerCall = 16;

    /// <summary>An unchanged backup is listed once in so many calls, since stores charge for each listing.</summary>
    private const int CallsPerListing = 12;

    private SavedLog? _published;
    private int _callsUnlisted;

    /// <summary>The name of the published manifest. An older one shows that it has gone to another store.</summary>
    private string _manifest = LogFolder.Manifest;

    /// <summary>What is uploaded. It replaces the manifest when it reaches at least as far.</summary>
    private SavedLog _draft = SavedLog.Empty;

    /// <summary>When the draft last reached the high watermark; null until it first does.</summary>
    private long? _caughtUpAtMs;

    /// <summary>Never falls: a name may be taken in another store, or by a write that has timed out.</summary>
    private long _sequence;

    /// <summary>The published manifest named a missing chunk when it was read.</summary>
    private bool _isBroken;

    /// <summary>An object was missing or damaged, so everything is saved again.</summary>
    private bool _hasLostObject;

    /// <summary>The name of the manifest that the last complete call has left; empty before that.</summary>
    public string CompleteManifest { get; private set; } = "";

    /// <summary>Where the first remote segment of the published manifest ends; null if there is none.</summary>
    public Offset? FirstRemoteEnd => _published?.Remote is [var first, ..] ? first.End : null;

    /// <summary>The next call reads it again, and so names no chunk that is only in another store.</summary>
    public void ForgetManifest() => _published = null;

    /// <summary>For a leader that cannot have been replaced.</summary>
    public bool Save(PartitionLog log, RemoteSegments? remote, long nowMs) => Save(log, remote, nowMs, nowMs);

    /// <summary>Returns false if there is more to upload.</summary>
    /// <param name="remote">Null unless the log is tiered.</param>
    /// <param name="leadsAtMs">There was no later leader up to this time, which has passed.</param>
    public bool Save(PartitionLog log, RemoteSegments? remote, long nowMs, long leadsAtMs)
    {
        SavedLog published = _published ??= TakeOver(log);
        Offset inherited = StartOf(log, epoch);
        Offset limit = log.HighWatermark;
        RequireSavedRecords(log, published);
        RequireSavedSegments(log, remote, published);
        _draft = WithGap(Continue(log, RemotePart(log, remote), nowMs), log, published);
        _caughtUpAtMs = _draft.Chunks.Count == 0 ? null : _caughtUpAtMs;
        bool isComplete = false;
        for (int i = 0; i < ChunksPerCall && !isComplete; i++)
        {
            isComplete = !UploadChunk(log, ref limit);
        }

        _caughtUpAtMs = isComplete ? nowMs : _caughtUpAtMs;

        // The high watermark of a new leader may still be below what the last one has acknowledged.
        bool hasInherited = Offset.Max(limit, _draft.End) >= inherited;
        SavedLog next = _draft with
        {
            LastEpoch = log.LeaderEpochs.EpochAt(_draft.End + -1),
            CompactedTo = Offset.Min(log.CompactedTo, _draft.End),
            CompleteAtMs = isComplete && hasInherited ? leadsAtMs : published.CompleteAtMs,
        };
        if (next.End < published.End && published.Start < published.End)
        {
            return isComplete ? throw Failure("its high watermark is still below the end of its backup") : false;
        }

        if (!isComplete && IsCompactedFrom(log, next.Start) && published is { CompleteAtMs: > 0, Chunks.Count: > 0 }
            && !next.Chunks.Intersect(published.Chunks).Any())
        {
            // The draft lacks the keys whose latest values it has not reached yet.
            return false;
        }

        if (published.CompleteAtMs == 0 || Differ(next, published))
        {
            Publish(next);
        }
        else if (++_callsUnlisted >= CallsPerListing)
        {
            RequireObjects(ListAsLeader(), published, _manifest);
        }

        if (isComplete && !hasInherited)
        {
            throw Failure($"its last leader may have committed up to offset {inherited}, which replicas must confirm");
        }

        if (isComplete && next.HasGap && !log.HasGap)
        {
            // Not saved again unasked: this log may be a copy that has the gap without knowing it.
            throw KeepBackup(
                $"its backup goes on, but was saved by a leader that had lost records below offset {next.GapEnd}",
                "To save this leader's log instead");
        }

        CompleteManifest = isComplete ? _manifest : CompleteManifest;
        return isComplete;
    }

    private static bool Differ(SavedLog one, SavedLog other) =>
        (one.Start, one.ChunksFrom, one.GapEnd) != (other.Start, other.ChunksFrom, other.GapEnd)
        || !one.Chunks.SequenceEqual(other.Chunks) || !IdsOf(one).SequenceEqual(IdsOf(other));

    private static IEnumerable<Uuid> IdsOf(SavedLog saved) => saved.Remote.Select(static segment => segment.Id);

    /// <summary>Where the records of earlier epochs end.</summary>
    private static Offset StartOf(PartitionLog log, LeaderEpoch first)
    {
        // The end first: the first append of an epoch may come in between.
        Offset end = log.LogEndOffset;
        return log.LeaderEpochs.Entries.ToArray().Where(entry => entry.Epoch >= first)
            .Select(static entry => entry.StartOffset).FirstOrDefault(end);
    }

    private static StoreException Failure(string problem) => new(StoreError.SourceUnreadable, problem);

    /// <summary>Also true for the records of a topic that has ceased to be compacted.</summary>
    private static bool IsCompactedFrom(PartitionLog log, Offset from) =>
        log.Config.Append.IsCompacted || log.CompactedTo > from;

    /// <summary>
    /// A replica that was copied after a compaction knows an epoch only from the first of its batches that are left. It
    /// then has an earlier epoch at the last saved offset, but no batch of it from there on.
    /// </summary>
    private static bool HasSameHistory(PartitionLog log, SavedLog saved)
    {
        Offset last = saved.End + -1;
        LeaderEpoch found = log.LeaderEpochs.EpochAt(last);
        if (found >= saved.LastEpoch || !IsCompactedFrom(log, last))
        {
            return found == saved.LastEpoch;
        }

        LogRead earlier = log.Read(last, 1, StartOf(log, saved.LastEpoch), atLeastOneBatch: true);
        if (earlier.HasRegion)
        {
            earlier.Region.File.Release();
        }

        return !earlier.HasRegion && earlier.Error == ErrorCode.None;
    }

    /// <param name="manifest">The end of its name.</param>
    private static string? FindMissing(List<string> names, SavedLog saved, string manifest) =>
        names.Exists(name => name.EndsWith(manifest, StringComparison.Ordinal))
            ? saved.Chunks.Select(static chunk => chunk.Name).Except(names).FirstOrDefault()
            : manifest;

    private static SavedLog RemotePart(PartitionLog log, RemoteSegments? remote)
    {
        Offset start = log.LogStartOffset;
        RemoteLineage? lineage = remote is null ? null : RemoteLineage.Of(remote, log);
        if (lineage?.CopiedFrom(log.Local.Start).End is not { } end || end <= start)
        {
            return new(start, start, [], []);
        }

        RemoteSegment last = lineage.Segments.At(end + -1)
            .FirstOrDefault(segment => segment.End == end && segment.LastEpoch == log.LeaderEpochs.EpochAt(end + -1))
            ?? throw Failure($"no remote segment ends at offset {end}");
        IEnumerable<RemoteSegment> earlier =
            lineage.From(start).TakeWhile(piece => piece.From < last.Start).Select(static piece => piece.Segment);
        return new(start, end, [.. earlier, last], []);
    }

    /// <summary>Appends whole batches of one segment, and returns their end.</summary>
    private static Offset ReadBatches(PartitionLog log, Offset from, Offset limit, ArrayBufferWriter<byte> chunk)
    {
        LogRead read = log.Read(from, ChunkBytes - chunk.WrittenCount, limit, atLeastOneBatch: true);
        if (!read.HasRegion)
        {
            return read.Error == ErrorCode.None ? from : throw Failure(read.Message ?? $"{read.Error}");
        }

        try
        {
            Span<byte> bytes = chunk.GetSpan(read.Region.Count)[..read.Region.Count];
            int count = read.Region.File.File.Read(bytes, read.Region.Position);
            ReplicatedRecords found = ReplicatedRecords.Inspect(bytes[..count], log.LeaderEpochs.Latest);
            if (found.BatchCount == 0 || found.LastOffset < from || found.LastOffset >= limit)
            {
                throw Failure(found.Message ?? $"the batches from offset {from} on are damaged");
            }

            chunk.Advance(found.ValidBytes);
            return found.LastOffset + 1;
        }
        finally
        {
            read.Region.File.Release();
        }
    }

    private SavedLog TakeOver(PartitionLog log)
    {
        folder.Write(LogFolder.NameOf(epoch, 0, LogFolder.Fence), "\n"u8.ToArray());
        List<string> names = ListAsLeader();
        _sequence = Math.Max(_sequence, names.Max(static name => LogFolder.Parse(name)?.Sequence) ?? 0);
        SavedLog saved = folder.ReadNewest(names) ?? SavedLog.Empty;
        (_caughtUpAtMs, _manifest) = (saved.CompleteAtMs, saved.Name ?? LogFolder.Manifest);
        _isBroken = FindMissing(names, saved, _manifest) is not null;
        _callsUnlisted = _isBroken ? CallsPerListing : 0;

        // A log with a gap cannot replace its backup.
        bool startsAgain = _hasLostObject && !log.HasGap;
        (_draft, _hasLostObject) = (startsAgain ? SavedLog.Empty : saved, false);
        return startsAgain && _isBroken ? saved with { CompleteAtMs = 0 } : saved;
    }

    private List<string> ListAsLeader()
    {
        List<string> names = folder.List();
        return names.Exists(name => LogFolder.Parse(name)?.Epoch > epoch.Value)
            ? throw Failure($"a later leader has written to {folder.Location}")
            : names;
    }

    private void RequireSavedRecords(PartitionLog log, SavedLog saved)
    {
        if (saved.End > Offset.Max(saved.Start, log.LogStartOffset)
            && (saved.End > log.LogEndOffset || !HasSameHistory(log, saved)))
        {
            throw KeepBackup($"records below offset {saved.End} that its log has lost");
        }

        // The only replica of a partition starts with the first file that is left.
        if (log.Recovery.HasLostStart && saved.Start < Offset.Min(saved.End, log.StartAtOpen))
        {
            throw KeepBackup($"records below offset {log.StartAtOpen} that its log has lost");
        }

        // Otherwise the backup would keep the gap even after a complete replica has taken over.
        if (log.HasGap && saved.CompleteAtMs > 0 && saved.End < log.GapEnd)
        {
            _published = null;
            throw Failure(
                $"its log has lost records below offset {log.GapEnd}, which its backup has not reached. Make a "
                + "complete replica the leader. To give them up, and whatever else only its backup has, "
                + $"delete {folder.Location}");
        }
    }

    /// <summary>
    /// Retention deletes the objects of a segment before its metadata. If only the metadata are gone, the manifest is
    /// the last list of those records. Inherited objects are never deleted, so they prove nothing.
    /// </summary>
    private void RequireSavedSegments(PartitionLog log, RemoteSegments? remote, SavedLog saved)
    {
        if (remote is not null && saved.Remote.LastOrDefault(IsUnlisted) is { } last && Exists(remote.Locate(last)))
        {
            throw KeepBackup($"remote segments below offset {last.End} that {RemoteLogRecords.Topic} has lost");
        }

        bool IsUnlisted(RemoteSegment segment) =>
            !remote.Contains(segment) && !InheritedSegments.Contains(remote.Locate(segment))
            && Offset.Max(segment.Start, saved.Start) is var first && first < log.Local.Start
            && !remote.At(first).Any();
    }

    private bool Exists(StoredSegment segment)
    {
        try
        {
            return store.SizeOf(segment) >= 0;
        }
        catch (StoreException failure) when (failure.Error == StoreError.NotFound)
        {
            return false;
        }
    }

    /// <summary>The next call reads the manifest again, in case the operator has deleted it.</summary>
    private StoreException KeepBackup(string problem, string purpose)
    {
        _published = null;
        return Failure($"{problem}. {purpose}, delete {folder.Location}");
    }

    private StoreException KeepBackup(string lost) => KeepBackup($"its backup has {lost}", "To give them up");

    /// <summary>Adds a gap that the next uploads will skip. An earlier one stays while chunks cover it.</summary>
    private SavedLog WithGap(SavedLog draft, PartitionLog log, SavedLog published)
    {
        Offset known = Offset.Max(_draft.GapEnd, published.GapEnd);
        Offset end = log.HasGap && draft.End < log.GapEnd ? Offset.Max(known, log.GapEnd) : known;
        return draft with { GapEnd = end > draft.ChunksFrom ? end : Offset.Zero };
    }

    /// <summary>Adds the chunks that remain useful.</summary>
    private SavedLog Continue(PartitionLog log, SavedLog fresh, long nowMs)
    {
        if (_published is { Chunks.Count: > 0 } saved
            && fresh.FindHoles().Any(hole => hole.From < saved.End && hole.End > saved.ChunksFrom))
        {
            throw KeepBackup("records that are neither on the disk of its leader nor in a remote segment");
        }

        SavedLog kept = fresh with { Chunks = [.. _draft.Chunks.Where(chunk => chunk.End > fresh.ChunksFrom)] };
        if (kept.Chunks.Count > 0 && kept.ChunksFrom < _draft.Start)
        {
            // Retention had deleted more on the last leader.
            kept = new(_draft.Start, _draft.Start, [], kept.Chunks);
        }

        bool mayLackTombstones = IsCompactedFrom(log, _draft.End)
            && _draft.End < log.ActiveSegmentBase && nowMs - _caughtUpAtMs >= log.Config.DeleteRetentionMs;
        bool hasShrunk =
            log.Config.Append.IsCompacted && !log.HasGap && kept.ChunkBytes > (2 * log.SizeInBytes) + SmallChunkBytes;
        bool startsAgain = kept.ChunksFrom < _draft.ChunksFrom || mayLackTombstones || hasShrunk;
        if ((startsAgain || _isBroken) && log.HasGap && _published!.Chunks.Count > 0)
        {
            throw KeepBackup($"records below offset {log.GapEnd} that its log has lost");
        }

        return startsAgain ? fresh : kept;
    }

    /// <summary>Returns false if there was nothing to upload.</summary>
    /// <param name="limit">Grows if a record that was to be read may have been replaced by a later one.</param>
    private bool UploadChunk(PartitionLog log, ref Offset limit)
    {
        Offset end = _draft.End;
        if (end >= limit)
        {
            return false;
        }

        // A slow partition would otherwise get an object in every round.
        byte[] extended = _draft.Chunks is [.., { Size: < SmallChunkBytes } small] ? ReadBack(small) : [];
        ArrayBufferWriter<byte> bytes = new();
        bytes.Write(extended);
        while (end < limit && bytes.WrittenCount < ChunkBytes / 2)
        {
            (Offset from, Offset until) = (end, limit);
            end = ReadBatches(log, from, until, bytes);
            if (IsCompactedFrom(log, from) && from < log.ActiveSegmentBase)
            {
                // After the read: no compaction that it has seen knew a record or a commit marker beyond this.
                limit = Offset.Max(limit, log.HighWatermark);
            }

            if (end == from && limit == until)
            {
                break;
            }
        }

        if (end == _draft.End)
        {
            return false;
        }

        SavedChunk chunk = new(NextName(LogFolder.Chunk), end, bytes.WrittenCount, Crc32C.Compute(bytes.WrittenSpan));
        folder.Write(chunk.Name, bytes.WrittenMemory);
        _draft = _draft with { Chunks = [.. _draft.Chunks.SkipLast(extended.Length > 0 ? 1 : 0), chunk] };
        return true;
    }

    /// <summary>Not from the log, which may no longer have the tombstones of this chunk.</summary>
    private byte[] ReadBack(SavedChunk chunk)
    {
        try
        {
            return folder.Read(chunk);
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Damaged)
        {
            OnLostObject();
            throw;
        }
    }

    private void Publish(SavedLog next)
    {
        string manifest = NextName(LogFolder.Manifest);
        folder.Write(manifest, BackupFormat.Encode(next.Write));
        List<string> names = ListAsLeader();
        if (FindMissing(names, next, manifest) is not null)
        {
            // It would hide the last manifest, which may be whole: the chunk may have gone to another store.
            folder.Delete(manifest);
        }

        RequireObjects(names, next, manifest);
        (_published, _manifest, _isBroken) = (next, manifest, false);
        names.Except([manifest, .. next.Chunks.Select(static chunk => chunk.Name)]).ToList().ForEach(folder.Delete);
    }

    /// <summary>If somebody has deleted one, the next call saves everything again.</summary>
    private void RequireObjects(List<string> names, SavedLog saved, string manifest)
    {
        _callsUnlisted = 0;
        if (FindMissing(names, saved, manifest) is { } missing)
        {
            OnLostObject();
            throw new StoreException(StoreError.NotFound, $"{folder.Location} has lost its object {missing}.");
        }
    }

    /// <summary>This may be another store than before, whose manifest has records that the log has lost.</summary>
    private void OnLostObject() => (_published, _hasLostObject) = (null, true);

    private string NextName(string kind) =>
        isLeader() ? LogFolder.NameOf(epoch, ++_sequence, kind) : throw Failure("its leader has changed");
}
