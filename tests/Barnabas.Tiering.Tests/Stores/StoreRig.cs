using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Tiering.Tests;

/// <summary>A simulated node with both kinds of store, and segments of random bytes.</summary>
internal sealed class StoreRig
{
    public StoreRig(ulong seed = 1)
    {
        World = new SimulatedWorld(seed);
        Node = World.AddNode("broker");
        Seams = Node.Start();
        Bucket = new SimulatedObjectStore(World);
        Node.Disk.CreateDirectory("/logs");
        Node.Disk.SyncDirectory("/");
    }

    public SimulatedWorld World { get; }

    public SimulatedNode Node { get; }

    public NodeSeams Seams { get; }

    public SimulatedObjectStore Bucket { get; }

    /// <summary>Of two options with one key, the later counts.</summary>
    public static StoreSettings Settings(string kind, params string[] options) => new(
        kind,
        options.Select(static option => option.Split('=', 2))
            .GroupBy(static pair => pair[0])
            .ToDictionary(static same => same.Key, static same => same.Last()[1]))
    {
        LogDirectory = "/logs",
    };

    public static string AssertFails(StoreError error, Action call)
    {
        StoreException failure = Assert.Throws<StoreException>(call);
        Assert.True(error == failure.Error, $"{failure.Error}: {failure}");
        return failure.Message;
    }

    public static void AssertRange(ISegmentStore store, SegmentUpload upload, int position, int count)
    {
        byte[] expected = new byte[Math.Min(count, upload.Segment.Size - position)];
        upload.Log.Read(position, expected);
        byte[] read = new byte[count];
        Assert.True(read.AsSpan(0, store.Read(upload.Segment, position, read)).SequenceEqual(expected));
    }

    public static void AssertStored(ISegmentStore store, SegmentUpload upload)
    {
        AssertRange(store, upload, 0, upload.Segment.Size + 1);
        foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
        {
            Assert.Equal(upload.Index(kind).ToArray(), store.ReadIndex(upload.Segment, kind).ToArray());
        }
    }

    /// <summary>What every <see cref="IObjectStore"/> must do.</summary>
    public static void AssertContract(IObjectStore store)
    {
        store.Probe();
        Assert.True(store.PutIfAbsent("a/b/c", new("first"u8.ToArray())));
        Assert.False(store.PutIfAbsent("a/b/c", new("second"u8.ToArray())));
        Assert.Equal("first"u8.ToArray(), store.ReadAll("a/b/c"));
        store.PutVerified("a/b/c", new("new"u8.ToArray()));
        store.PutVerified("a-1/empty", new(Array.Empty<byte>()));
        Assert.Equal(2, store.Read("a/b/c", 1, new byte[9]));
        Assert.Equal(0, store.Read("a/b/c", 3, new byte[9]));
        Assert.Equal(["a-1/empty", "a/b/c"], store.List("a").Order(StringComparer.Ordinal));
        Assert.Equal(["a/b/c"], store.List("a/b/"));
        store.Delete("a/b/c");
        store.Delete("a/b/c");
        Assert.Empty(store.List("a/"));
        AssertFails(StoreError.NotFound, () => store.SizeOf("a/b/c"));
        AssertFails(StoreError.NotFound, () => store.Read("a/b/c", 0, new byte[1]));
    }

    public ISegmentStore Open(string kind, params string[] options) => SegmentStores.Open(
        Settings(kind, kind == "directory" ? ["dir=/mnt/nfs", .. options] : options), Seams, _ => Bucket);

    public SegmentUpload NewSegment(int size = 1000) => new(
        new StoredSegment("orders", new(new Uuid(0, 2), 3), Uuid.Random(World.Random), 70, size), new(Bytes(size)))
    {
        OffsetIndex = Bytes(16),
        TimeIndex = Bytes(24),
        ProducerSnapshot = Bytes(10),
        LeaderEpochCheckpoint = Bytes(9),
        TransactionIndex = Bytes(34),
        EndOffset = 99,
        LeaderEpochs = [(4, 70), (6, 80)],
    };

    private byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        World.Random.Fill(bytes);
        return bytes;
    }
}
