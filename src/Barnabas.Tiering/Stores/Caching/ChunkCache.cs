using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// Keeps chunks of remote segments in memory and loads the following ones in parallel. A chunk is replaced only after
/// its reader has passed it or gone away. If there is no such chunk, reads go straight to the store, so that many
/// readers do not discard each other's downloads.
/// </summary>
public sealed class ChunkCache(ISegmentStore store, ChunkCacheOptions options, NodeSeams seams) : ISegmentStore
{
    private const int ReadAheadThreads = 8;

    // Reads of less than this fraction of a chunk are lookups, or too slow to need read-ahead.
    private const int SmallReadsPerChunk = 32;
    private static readonly TimeSpan Reservation = TimeSpan.FromSeconds(10);

    private readonly IMailbox _loaders = seams.Scheduler.CreateBlockingMailbox("remote-ahead", ReadAheadThreads);
    private readonly Lock _gate = new();
    private readonly Dictionary<(Uuid Segment, int Number), Chunk> _chunks = [];

    // Also contains evicted chunks, until their buffers are reused.
    private readonly List<Chunk> _oldestFirst = [];

    public IObjectStore Objects => store.Objects;

    public void Copy(SegmentUpload upload) => store.Copy(upload);

    public long SizeOf(StoredSegment segment) => store.SizeOf(segment);

    public IEnumerable<string> KeysOf(StoredSegment segment) => store.KeysOf(segment);

    public ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind) =>
        store.ReadIndex(segment, kind);

    public int Read(StoredSegment segment, int position, Span<byte> destination)
    {
        int count = Math.Clamp(segment.Size - position, 0, destination.Length);
        EndReservations(segment, position);
        for (int done = 0; done < count;)
        {
            (int number, int start) = Math.DivRem(position + done, options.ChunkBytes);
            Span<byte> part = destination.Slice(done, Math.Min(count - done, options.ChunkBytes - start));
            if (Acquire(segment, number) is { } chunk)
            {
                if (count >= options.ChunkBytes / SmallReadsPerChunk)
                {
                    ReadAhead(segment, number);
                }

                ReadAndRelease(chunk, start, part);
            }
            else
            {
                store.Read(segment, position + done, part);
            }

            done += part.Length;
        }

        if (position + count == segment.Size)
        {
            EndReservations(segment, long.MaxValue);
        }

        return count;
    }

    public void Delete(StoredSegment segment)
    {
        Evict(segment);
        store.Delete(segment);
    }

    public void Evict(StoredSegment segment)
    {
        lock (_gate)
        {
            foreach (Chunk chunk in _oldestFirst.Where(chunk => chunk.Segment.Id == segment.Id))
            {
                _chunks.Remove(chunk.Key);
                chunk.ReservedUntil = null;
            }
        }

        store.Evict(segment);
    }

    public void Dispose() => store.Dispose();

    // Only the run of chunks just before the position: another reader may be further back.
    private void EndReservations(StoredSegment segment, long position)
    {
        int number = (int)Math.Min((position / options.ChunkBytes) - 1, (segment.Size - 1) / options.ChunkBytes);
        lock (_gate)
        {
            while (_chunks.GetValueOrDefault((segment.Id, number--)) is { ReservedUntil: not null } chunk)
            {
                chunk.ReservedUntil = null;
            }
        }
    }

    private Chunk? Acquire(StoredSegment segment, int number)
    {
        lock (_gate)
        {
            if (!_chunks.TryGetValue((segment.Id, number), out Chunk? chunk))
            {
                if (TakeBuffer(segment) is not { } buffer)
                {
                    return null;
                }

                chunk = new Chunk(segment, number, buffer);
                _chunks[chunk.Key] = chunk;
                _oldestFirst.Add(chunk);
            }

            chunk.Users++;
            chunk.ReservedUntil = seams.Time.Monotonic + Reservation;
            return chunk;
        }
    }

    private byte[]? TakeBuffer(StoredSegment segment)
    {
        int size = Math.Min(options.ChunkBytes, segment.Size);
        if (_oldestFirst.Count < options.Bytes / options.ChunkBytes)
        {
            return GC.AllocateUninitializedArray<byte>(size);
        }

        MonotonicTime now = seams.Time.Monotonic;
        if (_oldestFirst.Find(chunk => chunk.Users == 0 && (chunk.ReservedUntil ?? now) <= now) is not { } unused)
        {
            return null;
        }

        _oldestFirst.Remove(unused);
        if (_chunks.GetValueOrDefault(unused.Key) == unused)
        {
            _chunks.Remove(unused.Key);
        }

        return unused.Buffer.Length >= size ? unused.Buffer : GC.AllocateUninitializedArray<byte>(size);
    }

    private void ReadAhead(StoredSegment segment, int current)
    {
        int last = Math.Min(
            current + (options.ReadAheadBytes / options.ChunkBytes), (segment.Size - 1) / options.ChunkBytes);
        lock (_gate)
        {
            for (int number = current + 1; number <= last; number++)
            {
                if (!_chunks.ContainsKey((segment.Id, number)) && Acquire(segment, number) is { } chunk)
                {
                    _loaders.Post(new ActionItem(() => Preload(chunk)));
                }
            }
        }
    }

    private void Preload(Chunk chunk)
    {
        try
        {
            ReadAndRelease(chunk, 0, []);
        }
        catch (StoreException)
        {
            // The reader that needs the chunk tries again, and reports its failure.
        }
    }

    // Whoever comes first downloads the chunk, so nobody waits for work that is only queued.
    private void ReadAndRelease(Chunk chunk, int start, Span<byte> destination)
    {
        try
        {
            lock (chunk.Download)
            {
                if (!chunk.IsLoaded)
                {
                    store.Read(chunk.Segment, chunk.Key.Number * options.ChunkBytes, chunk.Buffer);
                    chunk.IsLoaded = true;
                }
            }

            chunk.Buffer.AsSpan(start, destination.Length).CopyTo(destination);
        }
        finally
        {
            lock (_gate)
            {
                chunk.Users--;
            }
        }
    }

    private sealed class Chunk(StoredSegment segment, int number, byte[] buffer)
    {
        public StoredSegment Segment => segment;

        public (Uuid Segment, int Number) Key => (segment.Id, number);

        public byte[] Buffer => buffer;

        /// <summary>Guards <see cref="IsLoaded"/>. The cache's gate guards the other properties.</summary>
        public Lock Download { get; } = new();

        public bool IsLoaded { get; set; }

        public int Users { get; set; }

        public MonotonicTime? ReservedUntil { get; set; }
    }
}
