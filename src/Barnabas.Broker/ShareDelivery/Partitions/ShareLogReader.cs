using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Scans the log for batches that a share fetch can acquire. Only the headers of batches are read.</summary>
internal static class ShareLogReader
{
    private const int BufferBytes = 8 * 1024;

    /// <summary>
    /// A response has one region for a partition. It ends rather than include more bytes that others have acquired.
    /// </summary>
    private const int UnacquiredBytesMax = 64 * 1024;

    /// <summary>How many batches without anything to deliver one read passes, which bounds its time.</summary>
    private const int PassedBatchesMax = 2048;

    private static ShareRead Damaged => new(ErrorCode.CorruptMessage);

    /// <param name="limit">The end of what the group may see.</param>
    public static ShareRead Read(
        Partition source,
        FetchIsolation isolation,
        Offset limit,
        ShareReadLimits limits,
        ref ShareAcquisition acquisition)
    {
        PartitionLog log = source.Log;
        acquisition.SkipDeleted(log.LogStartOffset.Value);
        Offset from = new(acquisition.Next);
        LogRead read = log.Read(from, limits.BytesMax, limit, limits.AtLeastOneBatch, limits.MayWait);
        List<AbortedTransaction>? aborted = null;
        RemoteFetchState remote = RemoteFetchState.None;
        if (read.Error == ErrorCode.OffsetMovedToTieredStorage)
        {
            (remote, read, aborted) =
                source.Remote.Read(source, from, limits.BytesMax, isolation, limits.AtLeastOneBatch);
        }

        if (!read.HasRegion)
        {
            return new ShareRead(UnlessDeleted(read.Error), IsCold: read.IsCold) { Remote = remote };
        }

        ErrorCode error = isolation == FetchIsolation.Committed && remote == RemoteFetchState.None
            ? log.FindAborted(from, read.Limit, out aborted)
            : ErrorCode.None;
        // In a compacted log, missing records cannot be distinguished from replaced ones.
        Offset gapEnd = log.Config.Append.IsCompacted ? Offset.Zero : log.GapEnd;
        ShareRead result = error switch
        {
            ErrorCode.None => Scan(in read, aborted, gapEnd, limits.MayWait, ref acquisition),
            ErrorCode.OffsetMovedToTieredStorage => new ShareRead(IsCold: true),
            _ => new ShareRead(UnlessDeleted(error)),
        };
        if (result.Count == 0)
        {
            read.Region.File.Release();
        }

        return result;
    }

    /// <summary>If retention has just deleted the records, the next read skips them.</summary>
    private static ErrorCode UnlessDeleted(ErrorCode error) =>
        error == ErrorCode.OffsetOutOfRange ? ErrorCode.None : error;

    private static ShareRead Scan(
        in LogRead read,
        List<AbortedTransaction>? aborted,
        Offset gapEnd,
        bool mayWait,
        ref ShareAcquisition acquisition)
    {
        FileRegion region = read.Region;
        RegionBatches batches = new(region, stackalloc byte[BufferBytes], mayWait);
        (long start, long end) = (-1, -1);
        (int passed, int firstOpen) = (0, 0);
        ShareRead stop = default;
        Offset expected = Offset.Zero;
        try
        {
            while (!acquisition.IsFull && passed < PassedBatchesMax && batches.MoveNext()
                && (end < 0 || batches.Position - end <= UnacquiredBytesMax))
            {
                RecordBatch batch = batches.Current;
                long first = batch.HasBaseOffset ? batch.BaseOffset.Value : acquisition.Next;
                // The checksum does not cover the base offset, and what the group skips is never delivered. The log has
                // checked only the first batch.
                bool isMisplaced = batches.Position > region.Position
                    && (batch.LastOffset >= read.Limit || !batch.MayFollow(expected));
                stop = isMisplaced ? Damaged
                    : first > acquisition.Next ? CheckSuccessor(region, batches.Position + batch.Size, batch, mayWait)
                    : default;
                if (stop != default)
                {
                    break;
                }

                expected = batch.NextOffset;
                acquisition.SkipLost(Math.Min(first, gapEnd.Value), ShareLoss.Missing);
                bool isEmpty = batch is { RecordCount: 0, Size: RecordBatch.HeaderSize };
                if (isEmpty || (aborted is not null && IsAborted(batch, aborted, ref firstOpen)))
                {
                    acquisition.SkipTo(batch.NextOffset.Value);
                    passed++;
                }
                else if (acquisition.Offer(first, batch.LastOffset.Value))
                {
                    (start, end) = (start < 0 ? batches.Position : start, batches.Position + batch.Size);
                }
                else
                {
                    passed++;
                }
            }
        }
        catch (DiskException)
        {
            stop = new ShareRead(ErrorCode.KafkaStorageError);
        }

        return acquisition.Count > 0
            ? new ShareRead(Region: new FileRegion(region.File, start, (int)(end - start)), Count: acquisition.Count)
            : stop with { IsCold = stop.IsCold || batches.IsCold };
    }

    /// <summary>Checks whether the offsets before a batch are really missing, or its base offset is too high.</summary>
    /// <param name="end">The position after the batch.</param>
    /// <returns>The default if the next batch, if any, may follow it.</returns>
    private static ShareRead CheckSuccessor(FileRegion region, long end, RecordBatch batch, bool mayWait)
    {
        FileRegion rest = new(region.File, end, (int)(region.Position + region.Count - end));
        RegionBatches batches = new(rest, stackalloc byte[RecordBatch.HeaderSize], mayWait);
        return batches.MoveNext() && !batches.Current.MayFollow(batch.NextOffset)
            ? Damaged
            : new ShareRead(IsCold: batches.IsCold);
    }

    /// <summary>Markers are not aborted: as in Apache Kafka, the consumer acknowledges them as gaps.</summary>
    /// <param name="aborted">In the order of their markers.</param>
    /// <param name="firstOpen">Those before this index have ended before the batch.</param>
    private static bool IsAborted(RecordBatch batch, List<AbortedTransaction> aborted, ref int firstOpen)
    {
        if (!batch.IsTransactional || batch.IsControl)
        {
            return false;
        }

        while (firstOpen < aborted.Count && aborted[firstOpen].LastOffset < batch.BaseOffset)
        {
            firstOpen++;
        }

        for (int i = firstOpen; i < aborted.Count; i++)
        {
            if (aborted[i].ProducerId == batch.Producer.ProducerId && aborted[i].FirstOffset <= batch.LastOffset)
            {
                return true;
            }

            if (aborted[i].LastStableOffset > batch.LastOffset)
            {
                break;
            }
        }

        return false;
    }
}
