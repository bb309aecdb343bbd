namespace Barnabas.Tiering;

/// <summary>The layout of Apache Kafka's <c>LocalTieredStorage</c>: one file for the log and for each index.</summary>
internal sealed class DirectoryLayout(DirectoryStore files) : ISegmentStore
{
    public IObjectStore Objects => files;

    public void Copy(SegmentUpload upload)
    {
        foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
        {
            if (kind != SegmentIndexKind.Transaction || !upload.TransactionIndex.IsEmpty)
            {
                files.PutVerified(IndexKey(upload.Segment, kind), new ObjectContent(upload.Index(kind)));
            }
        }

        // Written last and deleted first: where the log exists, the segment is complete.
        files.PutVerified(LogKey(upload.Segment), upload.Log);
    }

    public long SizeOf(StoredSegment segment) => files.SizeOf(LogKey(segment));

    public IEnumerable<string> KeysOf(StoredSegment segment) => Enum.GetValues<SegmentIndexKind>()
        .Where(kind => kind != SegmentIndexKind.Transaction || TransactionIndexSize.Of(segment) is not null)
        .Select(kind => IndexKey(segment, kind))
        .Prepend(LogKey(segment));

    public int Read(StoredSegment segment, int position, Span<byte> destination)
    {
        int count = Math.Clamp(segment.Size - position, 0, destination.Length);
        files.ReadExactly(LogKey(segment), position, destination[..count]);
        return count;
    }

    public ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind)
    {
        int? size = kind == SegmentIndexKind.Transaction ? TransactionIndexSize.Of(segment) : null;
        try
        {
            byte[] index = files.ReadAll(IndexKey(segment, kind));
            return size is null || size == index.Length
                ? index
                : throw files.Damaged(IndexKey(segment, kind), $"has {index.Length} bytes instead of {size}");
        }
        catch (StoreException failure) when (failure.Error == StoreError.NotFound)
        {
            if (kind == SegmentIndexKind.Transaction && size is null && files.Contains(LogKey(segment)))
            {
                return ReadOnlyMemory<byte>.Empty;
            }

            throw;
        }
    }

    public void Delete(StoredSegment segment)
    {
        if (InheritedSegments.Contains(segment))
        {
            return;
        }

        if (!files.Contains(LogKey(segment)))
        {
            files.DeletePartial(Name(segment));
        }

        files.Delete(LogKey(segment));
        foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
        {
            files.Delete(IndexKey(segment, kind));
        }
    }

    public void Dispose() => files.Dispose();

    private static string Name(StoredSegment segment) =>
        $"{segment.Topic}-{segment.Partition.Partition}-{segment.Partition.TopicId}"
        + $"/{segment.StartOffset:D20}-{segment.Id}";

    private static string LogKey(StoredSegment segment) => Name(segment) + ".log";

    private static string IndexKey(StoredSegment segment, SegmentIndexKind kind) => Name(segment) + kind switch
    {
        SegmentIndexKind.Offset => ".index",
        SegmentIndexKind.Timestamp => ".timeindex",
        SegmentIndexKind.ProducerSnapshot => ".snapshot",
        SegmentIndexKind.LeaderEpoch => ".leader_epoch_checkpoint",
        _ => ".txnindex",
    };
}
