using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>One read or search in the remote part of a log. Blocks; throws <see cref="StoreException"/>.</summary>
public sealed class RemoteLogReader(ISegmentStore store, RemoteSegments segments, PartitionLog log)
{
    private const int SearchBytes = 64 * 1024;

    /// <summary>At least one batch, from one segment; null if there is none below the limit.</summary>
    public RemoteBatches? Read(Offset from, Offset limit, int maxBytes, bool needsAborted)
    {
        Offset local = log.FirstSegmentBase;
        RemoteBatches? records = Pieces(from, Offset.Min(local, limit))
            .Select(piece => Open(piece).ReadBatches(piece.From, Offset.Min(piece.End, limit), maxBytes))
            .FirstOrDefault(static found => found is not null);
        // An earlier compaction may have removed the last remote offsets.
        records ??= local < limit ? CopyLocal(Offset.Max(from, local), limit) : null;
        try
        {
            if (needsAborted && records is { HasTransactions: true })
            {
                records.Aborted = FindAborted(from, records.End);
            }

            return records;
        }
        catch (StoreException)
        {
            records?.Dispose();
            throw;
        }
    }

    /// <summary>Like <see cref="PartitionLog.FindOffsetByTimestamp"/> for a time or the largest timestamp.</summary>
    public TimestampOffset FindOffset(long timestamp, CompressionCodecs codecs)
    {
        // The local log first: what it deletes meanwhile is then searched remotely.
        TimestampOffset local = log.FindOffsetByTimestamp(timestamp);
        IEnumerable<RemotePiece> pieces = Pieces(log.LogStartOffset, log.FirstSegmentBase);
        if (timestamp == SearchedTimestamp.Max)
        {
            long remote = pieces.Select(static piece => piece.Segment.MaxTimestamp).DefaultIfEmpty().Max();
            timestamp = Math.Max(local.Timestamp, remote);
        }

        return local.Error != ErrorCode.None ? local : pieces.Where(piece => piece.Segment.MaxTimestamp >= timestamp)
            .Select(piece => Search(piece, timestamp, codecs))
            .FirstOrDefault(static found => found is not null) ?? local;
    }

    private static StoreException LocalFailure(string why) =>
        new(StoreError.SourceUnreadable, $"The local part of the log cannot be read: {why}");

    private TimestampOffset? Search(RemotePiece piece, long timestamp, CompressionCodecs codecs)
    {
        using RemoteSegmentReader reader = Open(piece);
        RecordScratch scratch = new();
        for (Offset from = Offset.Max(piece.From, reader.LookUpTime(timestamp)); from < piece.End;)
        {
            using RemoteBatches? read = reader.ReadBatches(from, piece.End, SearchBytes);
            foreach (RecordBatch batch in new RecordBatchIterator(read is null ? [] : read.Bytes))
            {
                if (batch.MaxTimestamp < timestamp)
                {
                    continue;
                }

                RecordReader records = scratch.Read(batch, codecs, DecompressionLimit.Off);
                while (records.MoveNext())
                {
                    if (records.Timestamp >= timestamp && records.Offset >= piece.From)
                    {
                        return new(ErrorCode.None, records.Timestamp, records.Offset, batch.PartitionLeaderEpoch);
                    }
                }
            }

            from = read?.End ?? piece.End;
        }

        return null;
    }

    /// <summary>A marker may be in any later segment, remote or local.</summary>
    private List<AbortedTransaction> FindAborted(Offset from, Offset limit)
    {
        List<AbortedTransaction> found = [];
        while (true)
        {
            foreach (RemotePiece piece in Pieces(from, log.FirstSegmentBase))
            {
                if (piece.Segment.MayHaveAborts && Open(piece).CollectAborted(piece, limit, found))
                {
                    return found;
                }

                from = piece.End;
            }

            ErrorCode error = log.FindAborted(from, limit, out List<AbortedTransaction>? local);
            if (error == ErrorCode.None)
            {
                return [.. found, .. local ?? []];
            }

            if (error != ErrorCode.OffsetMovedToTieredStorage || from >= log.FirstSegmentBase)
            {
                throw LocalFailure($"{error}");
            }
        }
    }

    private RemoteBatches? CopyLocal(Offset from, Offset limit)
    {
        LogRead read = log.Read(from, maxBytes: 1, limit, atLeastOneBatch: true);
        if (!read.HasRegion)
        {
            return read.Error == ErrorCode.None ? null : throw LocalFailure($"{read.Error}");
        }

        try
        {
            RemoteBatches records = new(read.FirstBatchSize) { HasTransactions = true };
            Span<byte> room = records.Buffer.AsSpan(0, read.FirstBatchSize);
            records.Size = read.Region.File.File.Read(room, read.Region.Position);
            RecordBatchIterator batches = new(records.Bytes);
            records.End = batches.MoveNext() ? batches.Current.NextOffset : throw LocalFailure("it was truncated");
            return records;
        }
        catch (DiskException failure)
        {
            throw LocalFailure(failure.Message);
        }
        finally
        {
            read.Region.File.Release();
        }
    }

    /// <summary>A hole is an error: records are never skipped silently.</summary>
    private IEnumerable<RemotePiece> Pieces(Offset from, Offset end)
    {
        var lineage = RemoteLineage.Of(segments, log);
        while (from < end)
        {
            RemotePiece? piece = lineage.Find(from);
            if (piece?.From != from)
            {
                Offset last = Offset.Min(piece?.From ?? end, end) + -1;
                throw new StoreException(StoreError.NotFound, $"No remote segment has the offsets {from} to {last}.");
            }

            yield return piece;
            from = piece.End;
        }
    }

    private RemoteSegmentReader Open(RemotePiece piece) => new(store, segments.Locate(piece.Segment), piece.Segment);
}
