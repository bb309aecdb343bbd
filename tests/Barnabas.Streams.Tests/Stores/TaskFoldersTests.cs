using Barnabas.Kernel;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>What a task finds on disk again.</summary>
public sealed class TaskFoldersTests : IDisposable
{
    private static readonly TaskId Id = new(0, 3);
    private static readonly TopicPartition Changelog = new("changelog", 3);
    private static readonly Uuid Topic = new(1, 2);

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("streams-folders");
    private readonly SetTime _time = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_age_of_a_store_is_the_time_since_it_was_caught_up(bool catchesUp)
    {
        using TaskFolders folders = Open();
        for (byte use = 0; use < 3; use++)
        {
            Assert.True(folders.TryOpen(Id, out TaskStorage? storage));
            StoredBytes logged = storage!.Open("logged");
            StoredBytes unlogged = storage.Open("unlogged");
            storage.Continue("logged", Changelog, Topic, 0, _time.NowMs);

            // Twice 15 hours are more than a changelog keeps deletions, once is less.
            Assert.Equal(use == 2 && !catchesUp ? 0 : use, logged.Count);
            Assert.Equal(use, unlogged.Count);
            logged.Set([use], [1]);
            unlogged.Set([use], [1]);
            storage.HasCaughtUp = catchesUp;
            storage.Commit([], _time.NowMs);
            folders.Close(Id, storage);
            _time.Now += TimeSpan.FromHours(15);
        }
    }

    [Fact]
    public void The_offsets_of_stores_are_known_after_a_kill()
    {
        string file = Path.Combine(_root.FullName, "application", "barnabas", $"{Id}", ".checkpoint");
        using TaskFolders folders = Open();
        Assert.True(folders.TryOpen(Id, out TaskStorage? storage));
        for (long offset = 5; offset < 7; offset++)
        {
            storage!.Commit([KeyValuePair.Create(Changelog, offset)], _time.NowMs);
            Assert.Equal(offset, OffsetCheckpoint.Read(file)[Changelog]);
            _time.Now += TimeSpan.FromSeconds(1);
        }

        folders.Close(Id, storage);
    }

    [Fact]
    public void Java_finds_no_offsets_of_ours()
    {
        using TaskFolders folders = Open();
        foreach (TaskId id in new[] { Id, TaskId.Global })
        {
            Assert.True(folders.TryOpen(id, out TaskStorage? storage));
            storage!.Commit([KeyValuePair.Create(Changelog, 5L)], _time.NowMs);
            folders.Close(id, storage);
        }

        Assert.Equal(
            ["barnabas"],
            Directory.GetFileSystemEntries(Path.Combine(_root.FullName, "application")).Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_cleanup_delay_can_be_longer_than_a_timer()
    {
        using TaskFolders folders = Open(TimeSpan.MaxValue);
        using CancellationTokenSource stop = new();
        Task cleaning = folders.CleanAsync(stop.Token);
        await stop.CancelAsync();
        await cleaning;
    }

    public void Dispose() => _root.Delete(true);

    private TaskFolders Open(TimeSpan? cleanupDelay = null) => new(new StreamsOptions
    {
        ApplicationId = "application",
        BootstrapServers = ClosedPort.Address,
        StoreEngine = new RocksDbEngine(),
        StateDirectory = _root.FullName,
        StateCleanupDelay = cleanupDelay ?? TimeSpan.FromMinutes(10),
        Time = _time,
    });

    private sealed class SetTime : TimeProvider
    {
        public long NowMs => Now.ToUnixTimeMilliseconds();

        public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch.AddYears(50);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
