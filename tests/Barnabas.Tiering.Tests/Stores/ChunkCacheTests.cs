namespace Barnabas.Tiering.Tests;

public sealed class ChunkCacheTests : IDisposable
{
    private readonly StoreRig _rig = new();
    private readonly ChunkCache _cache;

    public ChunkCacheTests() => _cache = new ChunkCache(
        _rig.Open("s3", "fetch.chunk.cache.size=0"), new ChunkCacheOptions(8000, 1000, 3000), _rig.Seams);

    public void Dispose() => _cache.Dispose();

    [Fact]
    public void It_stays_ahead_of_a_reader_and_forgets_what_is_far_behind()
    {
        SegmentUpload upload = Stored(50_000);
        for (int position = 0; position < 20_000; position += 500)
        {
            Read(upload, position, 500);
        }

        _rig.Bucket.IsDown = true;
        Read(upload, 20_000, 3000);
        StoreRig.AssertFails(StoreError.Unavailable, () => Read(upload, 23_000, 1));
        StoreRig.AssertFails(StoreError.Unavailable, () => Read(upload, 14_000, 1));
        _cache.Evict(upload.Segment);
        StoreRig.AssertFails(StoreError.Unavailable, () => Read(upload, 22_000, 1));
        _rig.Bucket.IsDown = false;
        StoreRig.AssertStored(_cache, upload);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    public void Bytes_are_downloaded_about_once_with_any_number_of_readers(int readers)
    {
        SegmentUpload[] uploads = [.. Enumerable.Range(0, readers).Select(_ => Stored(30_100))];
        for (int position = 0; position < 30_100; position += 240)
        {
            Array.ForEach(uploads, upload => Read(upload, position, 250));
        }

        Assert.InRange(_rig.Bucket.BytesRead, readers * 30_100, readers * 33_000);
    }

    [Fact]
    public void Random_reads_and_evictions_return_the_right_bytes()
    {
        SegmentUpload[] uploads = [Stored(1), Stored(700), Stored(1000), Stored(9001), Stored(20_000)];
        for (int i = 0; i < 3000; i++)
        {
            SegmentUpload upload = uploads[_rig.World.Random.Next(uploads.Length)];
            StoreRig.AssertRange(
                _cache, upload, _rig.World.Random.Next(upload.Segment.Size + 1), _rig.World.Random.Next(3000));
            _rig.World.Step();
            if (_rig.World.Random.OneIn(5))
            {
                _cache.Evict(upload.Segment);
            }
        }
    }

    private SegmentUpload Stored(int size)
    {
        SegmentUpload upload = _rig.NewSegment(size);
        _cache.Copy(upload);
        return upload;
    }

    private void Read(SegmentUpload upload, int position, int count)
    {
        StoreRig.AssertRange(_cache, upload, position, count);
        _rig.World.RunFor(TimeSpan.FromMilliseconds(10));
    }
}
