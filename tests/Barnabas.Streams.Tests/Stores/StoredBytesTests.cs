using Barnabas.Kernel;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>Stores in RocksDB against a sorted dictionary, with commits and restarts.</summary>
public sealed class StoredBytesTests : IDisposable
{
    private static readonly Comparer<byte[]> Order =
        Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));

    private static readonly TopicPartition Log = new("log", 0);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("streams-stored");
    private readonly RocksDbEngine _engine = new(cacheBytes: 1 << 20, writeBufferBytes: 1 << 16);
    private readonly Random _random = new(1);

    [Fact]
    public void After_a_restart_they_have_the_state_of_the_last_commit()
    {
        SortedDictionary<byte[], byte[]> committed = new(Order);
        SortedDictionary<byte[], byte[]> expected = new(Order);
        long offset = 0;
        TaskStorage storage = Open();
        for (int i = 0; i < 20_000; i++)
        {
            Change(storage.Open("one"), expected, i);
            switch (_random.Next(400))
            {
                case < 10:
                    storage.Commit([KeyValuePair.Create(Log, (long)i)], i);
                    committed = new SortedDictionary<byte[], byte[]>(expected, Order);
                    offset = i;
                    break;
                case 10:
                    // What was not committed is forgotten, and the offset tells from where to go on.
                    storage.Dispose();
                    storage = Open();
                    expected = new SortedDictionary<byte[], byte[]>(committed, Order);
                    Assert.Equal(offset, storage.OffsetOf(Log) ?? 0);
                    Assert.Equal(expected.Values, storage.Open("one").Scan(null, null).Select(static row => row.Value));
                    break;
            }
        }

        Assert.Empty(storage.Open("two").Scan(null, null));
        storage.Dispose();
    }

    [Fact]
    public void A_recreated_changelog_is_not_continued()
    {
        Uuid first = new(1, 1);
        Uuid second = new(2, 2);
        using (TaskStorage storage = Open())
        {
            StoredBytes bytes = storage.Open("one");
            Assert.Equal(0, storage.Continue("one", Log, first, endOffset: 9, nowMs: 1));
            bytes.Set([1], [1]);
            storage.Commit([KeyValuePair.Create(Log, 5L)], 1);
            Assert.Equal(5, storage.Continue("one", Log, first, endOffset: 9, nowMs: 1));
        }

        // As many records as before, or more, but others.
        using (TaskStorage storage = Open())
        {
            StoredBytes bytes = storage.Open("one");
            Assert.Equal(0, storage.Continue("one", Log, second, endOffset: 9, nowMs: 1));
            Assert.Empty(bytes.Scan(null, null));
            Assert.Equal(0, storage.OffsetOf(Log));
            bytes.Set([2], [2]);
            storage.Commit([KeyValuePair.Create(Log, 5L)], 1);

            // The same topic, but it has lost its end.
            Assert.Equal(0, storage.Continue("one", Log, second, endOffset: 4, nowMs: 1));
            Assert.Empty(bytes.Scan(null, null));
        }
    }

    [Fact]
    public void A_scan_sees_what_changes_ahead_of_it()
    {
        using TaskStorage storage = Open();
        StoredBytes bytes = storage.Open("one");
        for (int i = 0; i < 1000; i++)
        {
            bytes.Set([(byte)(i >> 8), (byte)i], [1]);
            if (i == 600)
            {
                storage.Commit([], 1);
            }
        }

        int seen = 0;
        foreach ((byte[] key, _) in bytes.Scan(null, null))
        {
            seen++;
            bytes.Set(key, null);
            bytes.Set([3, 255], seen == 500 ? [2] : bytes.Get([3, 255]));
        }

        Assert.Equal(1001, seen);
        Assert.Equal(0, bytes.Count);
    }

    [Fact]
    public void A_scan_of_a_global_store_misses_nothing_while_others_commit()
    {
        using TaskStorage storage = Open();
        SharedBytes bytes = new(storage.Open("one"), new Lock());
        for (int i = 0; i < 1000; i++)
        {
            bytes.Set([(byte)(i >> 8), (byte)i], [1]);
        }

        foreach (bool backward in new[] { false, true })
        {
            int seen = 0;
            foreach ((byte[] key, _) in bytes.Scan(null, null, backward))
            {
                if (++seen == 500)
                {
                    bytes.Set(key, [2]);
                    storage.Commit([], 1);
                }
            }

            Assert.Equal(1000, seen);
        }

        bytes.Close();
        Assert.Throws<StreamsException>(() => bytes.Get([0, 0]));
    }

    [Fact]
    public void Databases_share_the_memory_for_their_write_buffers()
    {
        RocksDbEngine engine = new(cacheBytes: 1 << 23, writeBufferBytes: 1 << 22);
        List<IStoredTables> databases = [];
        try
        {
            // None of them reaches the limit alone.
            for (int i = 0; i < 8; i++)
            {
                IStoredTables tables = engine.Open(Path.Combine(_folder.FullName, $"{i}"));
                databases.Add(tables);
                tables.Write([new StoredChange(1, [1], new byte[3 << 20])]);
                tables.Write([new StoredChange(1, [2], [1])]);
            }

            Assert.True(SpinWait.SpinUntil(
                () => _folder.EnumerateFiles("*.sst", SearchOption.AllDirectories).Any(), TimeSpan.FromSeconds(30)));
        }
        finally
        {
            databases.ForEach(static tables => tables.Dispose());
        }
    }

    [Fact]
    public void Many_databases_do_not_write_tiny_files()
    {
        const int Databases = 50;
        RocksDbEngine engine = new(cacheBytes: 1 << 21, writeBufferBytes: 1 << 20);
        List<IStoredTables> databases = [];
        try
        {
            for (int i = 0; i < Databases; i++)
            {
                databases.Add(engine.Open(Path.Combine(_folder.FullName, $"{i}")));
            }

            for (int round = 0; round < 10; round++)
            {
                databases.ForEach(tables => tables.Write([new StoredChange(1, [(byte)round], new byte[1 << 15])]));
            }
        }
        finally
        {
            databases.ForEach(static tables => tables.Dispose());
        }

        // One for each, when it is closed.
        Assert.InRange(_folder.EnumerateFiles("*.sst", SearchOption.AllDirectories).Count(), 0, Databases);
    }

    public void Dispose() => _folder.Delete(true);

    private TaskStorage Open() => new(_engine.Open(Path.Combine(_folder.FullName, "stores")));

    private void Change(StoredBytes bytes, SortedDictionary<byte[], byte[]> expected, int number)
    {
        byte[] key = [(byte)_random.Next(3), .. BitConverter.GetBytes(_random.Next(300)).AsSpan(0, _random.Next(5))];
        byte[]? value = _random.Next(3) == 0 ? null : BitConverter.GetBytes(number)[.._random.Next(5)];
        expected.TryGetValue(key, out byte[]? before);
        Assert.Equal(before, _random.Next(2) == 0 ? bytes.Exchange(key, value) : Set(bytes, key, value));
        expected.Remove(key);
        if (value is not null)
        {
            expected.Add(key, value);
        }

        if (number % 500 == 0)
        {
            byte[][] inRange = [.. expected.Keys.Where(item => Order.Compare(item, key) >= 0 && item[0] < 2)];
            Assert.Equal(inRange, bytes.Scan(key, [2]).Select(static row => row.Key));
            Assert.Equal(inRange.Reverse(), bytes.Scan(key, [2], backward: true).Select(static row => row.Key));

            Assert.Equal(expected.Count, bytes.Count);
        }
    }

    private static byte[]? Set(StoredBytes bytes, byte[] key, byte[]? value)
    {
        byte[]? before = bytes.Set(key, value);
        return ReferenceEquals(before, IOrderedBytes.Unread) ? bytes.GetWritten(key) : before;
    }
}
