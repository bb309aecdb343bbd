namespace Barnabas.Tiering;

/// <summary>
/// Remote segments: Apache Kafka's <c>RemoteStorageManager</c>. Calls block, are thread-safe, and throw
/// <see cref="StoreException"/>.
/// </summary>
public interface ISegmentStore : IDisposable
{
    /// <summary>The underlying store, which is disposed with this one.</summary>
    IObjectStore Objects { get; }

    /// <summary>
    /// Returns when the segment is durable and verified. <see cref="Delete"/> removes what a failed copy has left.
    /// </summary>
    void Copy(SegmentUpload upload);

    /// <summary>
    /// Reads records, fewer than requested only at <see cref="StoredSegment.Size"/>. The caller checks their checksums.
    /// </summary>
    int Read(StoredSegment segment, int position, Span<byte> destination);

    /// <summary>The size of the object with the records, as the store reports it now.</summary>
    long SizeOf(StoredSegment segment);

    /// <summary>The keys of the objects that a segment must have. Does not block.</summary>
    IEnumerable<string> KeysOf(StoredSegment segment);

    /// <summary>Reads a whole index. An absent transaction index is empty.</summary>
    ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind);

    /// <summary>Deletes whatever exists of a segment, unless a restore has inherited it.</summary>
    void Delete(StoredSegment segment);

    /// <summary>Drops what is cached of a segment, after a reader has found it damaged. Does not block.</summary>
    void Evict(StoredSegment segment)
    {
    }
}
