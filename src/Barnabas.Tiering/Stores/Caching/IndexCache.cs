using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>Keeps the indexes of remote segments in memory.</summary>
internal sealed class IndexCache(ISegmentStore store, long bytes) : ISegmentStore
{
    private const int EntryBytes = 200;

    private readonly LruCache<(Uuid, SegmentIndexKind), ReadOnlyMemory<byte>> _indexes = new(bytes);

    public IObjectStore Objects => store.Objects;

    public void Copy(SegmentUpload upload) => store.Copy(upload);

    public long SizeOf(StoredSegment segment) => store.SizeOf(segment);

    public IEnumerable<string> KeysOf(StoredSegment segment) => store.KeysOf(segment);

    public int Read(StoredSegment segment, int position, Span<byte> destination) =>
        store.Read(segment, position, destination);

    public ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind)
    {
        if (!_indexes.TryGet((segment.Id, kind), out ReadOnlyMemory<byte> index))
        {
            index = store.ReadIndex(segment, kind);
            _indexes.Add((segment.Id, kind), index, index.Length + EntryBytes);
        }

        return index;
    }

    public void Delete(StoredSegment segment)
    {
        Evict(segment);
        store.Delete(segment);
    }

    public void Evict(StoredSegment segment)
    {
        foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
        {
            _indexes.Remove((segment.Id, kind));
        }

        store.Evict(segment);
    }

    public void Dispose() => store.Dispose();
}
