using System.Text;
using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>The previous value of a row is read from disk only if somebody needs it.</summary>
public sealed class UnreadValueTests : IDisposable
{
    private readonly CountedTables _tables = new();
    private readonly List<OutputRecord> _logged = [];

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public void A_table_that_is_only_looked_up_reads_no_row_when_it_changes(long cacheBytes)
    {
        StreamsBuilder builder = new();
        KTable<string, string> users = builder.Table<string, string>("users", null, "users");
        builder.Stream<string, string>("clicks")
            .Join(users, static string (string click, string user) => click + user).To("out");
        using TopologyTestDriver driver = new(
            builder.Build(), new TopologyTestOptions { StoreEngine = _tables, CacheBytesMax = cacheBytes });

        for (int i = 0; i < 10; i++)
        {
            driver.CreateInputTopic<string, string>("users").Pipe("a", $"{i}");
        }

        Assert.Equal(0, _tables.Reads);
        driver.CreateInputTopic<string, string>("clicks").Pipe("a", "click");
        Assert.Equal("click9", driver.CreateOutputTopic<string, string>("out").Read().Value);
        Assert.Equal(1, _tables.Reads);
    }

    [Fact]
    public void A_store_that_was_counted_is_not_scanned_again()
    {
        using TaskStorage storage = new(_tables);
        StoredBytes bytes = storage.Open("store");
        bytes.Set([0], [1]);
        Assert.Equal(1, bytes.Count);
        int scans = _tables.Scans;
        for (byte key = 0; key < 100; key++)
        {
            bytes.Set([key], [1]);
            storage.Commit([], 1);
            Assert.Equal(key + 1, bytes.Count);
        }

        bytes.Set([7], null);
        Assert.Equal((99, scans), (bytes.Count, _tables.Scans));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_deletion_is_logged_if_the_row_existed_at_the_last_flush(bool needsOldValues)
    {
        using TaskStorage storage = new(_tables);
        TaskContext task = new(
            new TaskId(0, 0), (in record) => _logged.Add(record.Kept()), new CacheBudget(long.MaxValue));
        KeyValueStore<string, string> store = new(
            new StoreOptions("store") { ChangelogTopic = "log", Logging = true, Caching = true }, task,
            storage.Open("store"), Serdes.Utf8, new PlainFormat<string>(new BytesOf<string>(Serdes.Utf8, "log")));
        List<CachedChange> flushed = [];
        store.OnFlush = flushed.Add;
        store.FlushesOldValues = needsOldValues;
        store.Put("old", "1");
        store.Flush();
        storage.Commit([], 1);
        _logged.Clear();
        flushed.Clear();

        store.Put("old", "2");
        store.Delete("old");
        store.Put("new", "1");
        store.Delete("new");
        store.Flush();

        Assert.Equal("old", Encoding.UTF8.GetString(Assert.Single(_logged).Key!.Value.Span));
        Assert.Equal("1", Encoding.UTF8.GetString(Assert.Single(flushed).Before!));
    }

    public void Dispose() => _tables.Dispose();
}
