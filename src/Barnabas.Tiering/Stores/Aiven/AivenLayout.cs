using System.Buffers.Binary;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// The layout of Aiven's plugin: the log, the concatenated indexes, and a manifest. Indexes have no checksums of their
/// own, so we append a CRC-32C of each to their object. The plugin reads only the ranges in the manifest.
/// </summary>
internal sealed class AivenLayout(IObjectStore objects, string prefix, int chunkBytes) : ISegmentStore
{
    private const string LogSuffix = ".log";
    private const string IndexesSuffix = ".indexes";
    private const string ManifestSuffix = ".rsm-manifest";
    private const int ManifestsCached = 4096;
    private const int UsualManifestBytesMax = 8192;
    private const int ChecksumsBytes = 5 * sizeof(uint);

    private readonly LruCache<Uuid, IndexTable> _tables = new(ManifestsCached);

    public IObjectStore Objects => objects;

    public void Copy(SegmentUpload upload)
    {
        string name = AivenNames.Of(upload.Segment, prefix);
        objects.PutVerified(name + IndexesSuffix, new ObjectContent(JoinIndexes(upload)));
        objects.PutVerified(name + LogSuffix, upload.Log);
        objects.PutVerified(name + ManifestSuffix, new ObjectContent(AivenManifest.Write(upload, chunkBytes)));
    }

    public long SizeOf(StoredSegment segment) => objects.SizeOf(AivenNames.Of(segment, prefix) + LogSuffix);

    public IEnumerable<string> KeysOf(StoredSegment segment)
    {
        string name = AivenNames.Of(segment, prefix);
        return [name + LogSuffix, name + IndexesSuffix, name + ManifestSuffix];
    }

    public int Read(StoredSegment segment, int position, Span<byte> destination)
    {
        // Only the manifest tells whether the object holds plain records.
        _ = TableOf(segment);
        int count = Math.Clamp(segment.Size - position, 0, destination.Length);
        objects.ReadExactly(AivenNames.Of(segment, prefix) + LogSuffix, position, destination[..count]);
        return count;
    }

    public ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind)
    {
        (int[] bounds, byte[] checksums) = TableOf(segment);
        string key = AivenNames.Of(segment, prefix) + IndexesSuffix;
        int number = (int)kind;
        byte[] index = new byte[bounds[number + 1] - bounds[number]];
        if ((index.Length > 0 && objects.Read(key, bounds[number], index) != index.Length)
            || (checksums.Length > 0 && Crc32C.Compute(index)
                != BinaryPrimitives.ReadUInt32BigEndian(checksums.AsSpan(number * sizeof(uint)))))
        {
            Evict(segment);
            throw objects.Damaged(key, $"has a damaged {kind} index");
        }

        return index;
    }

    public void Delete(StoredSegment segment)
    {
        if (InheritedSegments.Contains(segment))
        {
            return;
        }

        Evict(segment);
        string name = AivenNames.Of(segment, prefix);
        objects.Delete(name + ManifestSuffix);
        objects.Delete(name + LogSuffix);
        objects.Delete(name + IndexesSuffix);
    }

    public void Evict(StoredSegment segment) => _tables.Remove(segment.Id);

    public void Dispose() => objects.Dispose();

    private static byte[] JoinIndexes(SegmentUpload upload)
    {
        SegmentIndexKind[] kinds = Enum.GetValues<SegmentIndexKind>();
        byte[] joined = new byte[kinds.Sum(kind => upload.Index(kind).Length) + ChecksumsBytes];
        Span<byte> checksums = joined.AsSpan(^ChecksumsBytes);
        int position = 0;
        foreach (SegmentIndexKind kind in kinds)
        {
            ReadOnlySpan<byte> index = upload.Index(kind).Span;
            index.CopyTo(joined.AsSpan(position));
            position += index.Length;
            BinaryPrimitives.WriteUInt32BigEndian(checksums[((int)kind * sizeof(uint))..], Crc32C.Compute(index));
        }

        return joined;
    }

    private IndexTable TableOf(StoredSegment segment)
    {
        if (_tables.TryGet(segment.Id, out IndexTable? table))
        {
            return table;
        }

        string name = AivenNames.Of(segment, prefix);
        byte[] start = new byte[UsualManifestBytesMax];
        int length = objects.Read(name + ManifestSuffix, 0, start);
        int[] bounds = AivenManifest.ReadIndexBounds(
            length < start.Length ? start.AsMemory(0, length) : objects.ReadAll(name + ManifestSuffix),
            $"{objects.Location}/{name}{ManifestSuffix}");
        long surplus = objects.SizeOf(name + IndexesSuffix) - bounds[^1];
        if (surplus is not (0 or ChecksumsBytes))
        {
            throw objects.Damaged(name + IndexesSuffix, "does not have the size that its manifest states");
        }

        table = new IndexTable(bounds, new byte[surplus]);
        objects.ReadExactly(name + IndexesSuffix, bounds[^1], table.Checksums);
        _tables.Add(segment.Id, table, weight: 1);
        return table;
    }

    private sealed record IndexTable(int[] Bounds, byte[] Checksums);
}
