using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>Remembers which calls of a store fail.</summary>
public sealed class MonitoredStore(ISegmentStore store, TimeProvider time) : ISegmentStore
{
    private static readonly TimeSpan ProbeTimeMax = TimeSpan.FromSeconds(10);

    // Longer than the backoff of a retry plus its timeout.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(2);

    // A single read may fail because retention has just deleted its segment.
    private static readonly TimeSpan ReadFailuresMin = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<StoreCall, StoreTrouble> _troubles = [];
    private MonotonicTime? _probeStart;

    public IObjectStore Objects => store.Objects;

    /// <summary>The most serious one; null if the store works. Never blocks.</summary>
    public StoreTrouble? Trouble
    {
        get
        {
            lock (_gate)
            {
                MonotonicTime now = time.Monotonic;
                if (_probeStart is { } start && now - start > ProbeTimeMax)
                {
                    Note(StoreCall.Probe, $"{Objects.Location} does not answer.", null, start);
                }

                return _troubles.Values.FirstOrDefault(trouble => now - trouble.Last < ForgetAfter
                    && (trouble.Call != StoreCall.Read || trouble.Last - trouble.First >= ReadFailuresMin));
            }
        }
    }

    /// <summary>Tests the store and notes the result. Blocks; from one thread at a time.</summary>
    public void Probe()
    {
        SetProbeStart(time.Monotonic);
        try
        {
            Objects.Probe();
            SetProbeStart(null);
            Succeeded(StoreCall.Probe, null);
        }
        catch (StoreException failure)
        {
            SetProbeStart(null);
            Failed(StoreCall.Probe, null, failure);
        }
    }

    public void Copy(SegmentUpload upload) => Change(StoreCall.Upload, upload.Segment, () => store.Copy(upload));

    public void Delete(StoredSegment segment) => Change(StoreCall.Delete, segment, () => store.Delete(segment));

    public long SizeOf(StoredSegment segment) => store.SizeOf(segment);

    public IEnumerable<string> KeysOf(StoredSegment segment) => store.KeysOf(segment);

    public int Read(StoredSegment segment, int position, Span<byte> destination)
    {
        try
        {
            int count = store.Read(segment, position, destination);
            Succeeded(StoreCall.Read, segment);
            return count;
        }
        catch (StoreException failure)
        {
            Failed(StoreCall.Read, segment, failure);
            throw;
        }
    }

    // A success proves nothing, because it usually comes from the cache.
    public ReadOnlyMemory<byte> ReadIndex(StoredSegment segment, SegmentIndexKind kind)
    {
        try
        {
            return store.ReadIndex(segment, kind);
        }
        catch (StoreException failure)
        {
            Failed(StoreCall.Read, segment, failure);
            throw;
        }
    }

    public void Evict(StoredSegment segment)
    {
        string name = $"Segment {segment.StartOffset}-{segment.Id} of {segment.Topic}-{segment.Partition.Partition}";
        Note(StoreCall.Verify, $"{name} in {Objects.Location} is damaged.", segment, time.Monotonic);
        store.Evict(segment);
    }

    public void Dispose() => store.Dispose();

    private void SetProbeStart(MonotonicTime? start)
    {
        lock (_gate)
        {
            _probeStart = start;
        }
    }

    private void Change(StoreCall call, StoredSegment segment, Action change)
    {
        try
        {
            change();
            Succeeded(call, segment);
        }
        catch (StoreException failure) when (failure.Error != StoreError.SourceUnreadable)
        {
            Failed(call, segment, failure);
            throw;
        }
    }

    private void Succeeded(StoreCall call, StoredSegment? segment)
    {
        lock (_gate)
        {
            if (call == StoreCall.Delete)
            {
                Forget(StoreCall.Read, segment);
                Forget(StoreCall.Verify, segment);
            }

            if (!_troubles.TryGetValue(call, out StoreTrouble? trouble))
            {
                return;
            }

            if (call == StoreCall.Probe)
            {
                // The outage explains the other failures.
                _troubles.Clear();
            }
            else if (call != StoreCall.Read || trouble.Segment?.Id == segment?.Id)
            {
                _troubles.Remove(call);
            }
        }
    }

    private void Forget(StoreCall call, StoredSegment? deleted)
    {
        if (_troubles.TryGetValue(call, out StoreTrouble? trouble) && trouble.Segment?.Id == deleted?.Id)
        {
            _troubles.Remove(call);
        }
    }

    private void Failed(StoreCall call, StoredSegment? segment, StoreException failure) =>
        Note(call, failure.Message, segment, time.Monotonic);

    private void Note(StoreCall call, string message, StoredSegment? segment, MonotonicTime since)
    {
        lock (_gate)
        {
            MonotonicTime now = time.Monotonic;
            bool continues = _troubles.TryGetValue(call, out StoreTrouble? before) && now - before.Last < ForgetAfter;
            _troubles[call] = new StoreTrouble(call, message, segment, continues ? before!.First : since, now);
        }
    }
}
