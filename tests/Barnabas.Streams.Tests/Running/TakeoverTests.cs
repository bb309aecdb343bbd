using System.Collections.Concurrent;
using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>
/// Instances of one application take over from each other, and from Java's, whoever divides the tasks.
/// </summary>
[Trait("Category", "Peer")]
public abstract class TakeoverTests(TestCluster cluster, StreamsGroupProtocol protocol)
{
    private const int RecordsOfEachPart = 2000;
    private const long MinuteMs = 60_000;

    /// <summary>
    /// Java's members hear of a rebalance every three seconds, and there are several until all tasks are where they
    /// belong.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly Dictionary<string, long> _counts = [];
    private readonly Dictionary<string, long> _minutes = [];
    private int _written;

    [JavaFact]
    [Trait("Suite", "Interop")]
    public async Task A_Java_instance_and_ours_go_on_where_the_other_was()
    {
        await cluster.CreateAsync(3, "words", "words-counts", "words-minutes");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-takeover");
        try
        {
            await RunJavaAsync("words", folder);
            await RunOursAsync("words", folder);
            await RunJavaAsync("words", folder);
        }
        finally
        {
            folder.Delete(true);
        }
    }

    [JavaFact]
    [Trait("Suite", "Interop")]
    public async Task A_rolling_change_from_Java_to_ours_and_back_loses_nothing()
    {
        await cluster.CreateAsync(4, "mixed", "mixed-counts", "mixed-minutes");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-mixed");
        try
        {
            await using JavaApplication java = new(cluster.Address, "mixed", folder, protocol);
            await WriteAsync("mixed");
            await ExpectAsync("mixed", java.Ended);

            // Java's instance leads the group.
            await using StreamsApplication ours = Start("mixed");
            await UntilSharedAsync(ours);
            await WriteAsync("mixed");
            await ExpectAsync("mixed", ours.Ended);
            await java.StopAsync();
            await WriteAsync("mixed");
            await ExpectAsync("mixed", ours.Ended);

            // Now ours does.
            await using JavaApplication next = new(cluster.Address, "mixed", folder, protocol);
            await UntilSharedAsync(ours);
            await WriteAsync("mixed");
            await ExpectAsync("mixed", next.Ended);
            await ours.DisposeAsync();
            await WriteAsync("mixed");
            await ExpectAsync("mixed", next.Ended);
            await next.StopAsync();
        }
        finally
        {
            folder.Delete(true);
        }
    }

    [PeerFact]
    public async Task A_restarted_instance_continues_with_its_stores_on_disk()
    {
        await cluster.CreateAsync(2, "kept", "kept-counts", "kept-minutes");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-kept");
        ConcurrentBag<StoreProgress> restored = [];
        try
        {
            for (int run = 0; run < 2; run++)
            {
                restored.Clear();
                await using StreamsApplication application = Start("kept", options: options => options with
                {
                    StoreEngine = new RocksDbEngine(),
                    StateDirectory = folder.FullName,
                    RestoreProgress = restored.Add,
                });
                await WriteAsync("kept");
                await ExpectAsync("kept", application.Ended);
            }

            Assert.Contains(restored, static progress => progress.StartOffset > 0);
            Assert.All(restored, static progress =>
                Assert.InRange(progress.EndOffset!.Value - progress.StartOffset, 0, 9));
        }
        finally
        {
            folder.Delete(true);
        }
    }

    [PeerFact]
    public async Task Standby_replicas_answer_and_take_over()
    {
        await cluster.CreateAsync(2, "standby", "standby-counts", "standby-minutes");
        static StreamsOptions WithReplicas(StreamsOptions options) => options with { StandbyReplicas = 1, Workers = 1 };
        await using StreamsApplication first = Start(
            "standby", options: static options => WithReplicas(options) with { ApplicationServer = "first:1" });
        await using (StreamsApplication second = Start(
            "standby", options: static options => WithReplicas(options) with { ApplicationServer = "second:2" }))
        {
            await WriteAsync("standby");
            await ExpectAsync("standby", first.Ended);
            await UntilAsync(async () => (await CountsOf(first, "w1", true)).Sum() == _counts["w1"]
                && (await CountsOf(second, "w1", true)).Sum() == _counts["w1"]);
            Assert.Equal(
                _counts["w1"],
                (await CountsOf(first, "w1", false)).Concat(await CountsOf(second, "w1", false)).Sum());

            KeyLocation where = first.Streams.Locate("counts", "w1")!;
            StreamsApplication owner = where.Active == new HostInfo("first", 1) ? first : second;
            Assert.Equal(_counts["w1"], (await CountsOf(owner, "w1", false)).Sum());
            Assert.Single(where.Standbys);
            Assert.Equal(2, second.Streams.Instances.Count);
        }

        await WriteAsync("standby");
        await ExpectAsync("standby", first.Ended);
    }

    [PeerFact]
    public async Task Instances_share_the_work_and_take_it_over()
    {
        await cluster.CreateAsync(4, "shared", "shared-counts", "shared-minutes");
        await using StreamsApplication first = Start("shared");
        await WriteAsync("shared");
        await ExpectAsync("shared", first.Ended);
        await using (StreamsApplication second = Start("shared"))
        {
            await UntilRunningAsync(second.Streams);
            await WriteAsync("shared");
            await ExpectAsync("shared", second.Ended);

            // An instance also runs without tasks, so the first one may have processed all of that.
            await UntilAsync(async () => (await CountsOf(second, "w1", false)).Any());
            await WriteAsync("shared");
            await ExpectAsync("shared", second.Ended);
            Assert.NotEmpty(await second.Streams.QueryAsync<IStateStore, string>("counts", static store => store.Name));
        }

        await WriteAsync("shared");
        await ExpectAsync("shared", first.Ended);
        Assert.Equal(_counts["w1"], (await CountsOf(first, "w1", false)).Sum());
        await UntilAsync(() => IsPurgedAsync("shared-application-"));
    }

    [PeerFact]
    public async Task The_open_transaction_of_a_failed_instance_is_aborted()
    {
        await cluster.CreateAsync(2, "failing", "failing-counts", "failing-minutes");
        await WriteAsync("failing");
        int left = RecordsOfEachPart / 2;
        await using (StreamsApplication broken = Start("failing", () => Interlocked.Decrement(ref left) > 0))
        {
            StreamsException error = await Assert.ThrowsAsync<StreamsException>(() => broken.Ended);
            Assert.IsType<InvalidOperationException>(error.InnerException);
            Assert.Equal(StreamsState.Failed, broken.Streams.State);
        }

        await using StreamsApplication next = Start("failing");
        await ExpectAsync("failing", next.Ended);
    }

    /// <summary>The repartition topics no longer have all their records.</summary>
    private async Task<bool> IsPurgedAsync(string prefix)
    {
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        Dictionary<TopicPartition, OffsetSpec> starts = (await admin.ListTopicsAsync())
            .Where(topic => topic.Name.StartsWith(prefix) && topic.Name.EndsWith("-repartition"))
            .SelectMany(static topic => Enumerable.Range(0, topic.Partitions.Count)
                .Select(partition => new TopicPartition(topic.Name, partition)))
            .ToDictionary(static partition => partition, static _ => OffsetSpec.Earliest);
        return (await admin.ListOffsetsAsync(starts)).Values.Any(static start => start.Offset?.Value > 0);
    }

    private static Task UntilRunningAsync(KafkaStreams streams) =>
        UntilAsync(() => Task.FromResult(streams.State != StreamsState.Starting));

    /// <summary>Until it has some of the eight tasks with stores, and others have the rest.</summary>
    private static Task UntilSharedAsync(StreamsApplication application) => UntilAsync(async () =>
        (await application.Streams.QueryAsync<IStateStore, string>("counts", static store => store.Name)).Count
        + (await application.Streams.QueryAsync<IStateStore, string>("minutes", static store => store.Name)).Count
            is > 0 and < 8);

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        long began = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < Patience, "It does not come.");
            await Task.Delay(50);
        }
    }

    private static async Task<IEnumerable<long>> CountsOf(
        StreamsApplication application, string word, bool withStandbys) =>
        (await application.Streams.QueryAsync<IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>>, long>(
            new StoreQuery("counts") { WithStandbys = withStandbys },
            store => store.TryGet(word, out ValueAndTimestamp<long> count) ? count.Value : 0)).Values;

    private StreamsApplication Start(
        string input, Func<bool>? works = null, Func<StreamsOptions, StreamsOptions>? options = null)
    {
        StreamsOptions common = new(input + "-application", cluster.Client)
        {
            Guarantee = ProcessingGuarantee.ExactlyOnce,
            GroupProtocol = protocol,
            Workers = 2,
            RepartitionPurgeInterval = TimeSpan.FromMilliseconds(200),

            // Members learn from heartbeats that others have come or gone.
            Consumer = static consumer => consumer with { HeartbeatInterval = TimeSpan.FromMilliseconds(200) },
        };
        return new StreamsApplication(WordCount.Of(input, works), options?.Invoke(common) ?? common);
    }

    /// <summary>Runs ours with stores on disk, in the same state directory as Java.</summary>
    private async Task RunOursAsync(string input, DirectoryInfo folder)
    {
        await using StreamsApplication application = Start(input, options: options => options with
        {
            StoreEngine = new RocksDbEngine(),
            StateDirectory = folder.FullName,
        });
        await WriteAsync(input);
        await ExpectAsync(input, application.Ended);
    }

    private async Task RunJavaAsync(string input, DirectoryInfo folder)
    {
        await using JavaApplication java = new(cluster.Address, input, folder, protocol);
        await WriteAsync(input);
        await ExpectAsync(input, java.Ended);
        await java.StopAsync();
    }

    private Task WriteAsync(string input)
    {
        List<(string, string, long)> records = [];
        for (int i = 0; i < RecordsOfEachPart; i++, _written++)
        {
            string word = $"w{_written % 11}";
            long time = 1_700_000_000_000 + (_written * 50L);
            string minute = $"{word}@{time / MinuteMs * MinuteMs}";
            records.Add(($"k{_written % 3}", word, time));
            _counts[word] = _counts.GetValueOrDefault(word) + 1;
            _minutes[minute] = _minutes.GetValueOrDefault(minute) + 1;
        }

        return cluster.WriteAsync(input, records);
    }

    private async Task ExpectAsync(string input, Task? application = null)
    {
        await cluster.UntilAsync(input + "-counts", _counts, application);
        await cluster.UntilAsync(input + "-minutes", _minutes, application);
    }
}
