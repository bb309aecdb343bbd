using System.Diagnostics;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Counts = Barnabas.Streams.IReadOnlyKeyValueStore<string, Barnabas.Streams.ValueAndTimestamp<long>>;

namespace Barnabas.Streams.Tests;

/// <summary>Every instance answers questions about every key.</summary>
public sealed class KeyQueryTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Dictionary<HostInfo, KeyQuery<string, Counts, long>> _queries = [];
    private int _forwarded;

    [Fact]
    public async Task A_question_reaches_the_instance_that_has_the_key()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(2, "in");
        string[] keys = [.. Enumerable.Range(0, 10).Select(static number => $"key-{number}")];
        await topics.WriteAsync("in", keys.Select(static key => (key, "x", 1L)));
        await using StreamsApplication first = Start(client, "first:1");
        StreamsApplication second = Start(client, "second:1");
        using CancellationTokenSource limit = new(Patience);
        while (first.Streams.Instances.Count < 2 || second.Streams.Instances.Count < 2)
        {
            await Task.Delay(50, limit.Token);
        }

        foreach (KeyQuery<string, Counts, long> query in _queries.Values)
        {
            foreach (string key in keys)
            {
                while (await query.AskAsync(key, limit.Token) != 1)
                {
                    await Task.Delay(50, limit.Token);
                }
            }
        }

        Assert.True(Volatile.Read(ref _forwarded) > 0);

        // The tasks of the other instance move here, and the question waits for that.
        await second.DisposeAsync();
        foreach (string key in keys)
        {
            while (await _queries[new HostInfo("first", 1)].AskAsync(key, limit.Token) != 1)
            {
                await Task.Delay(50, limit.Token);
            }
        }
    }

    [Fact]
    public async Task A_silent_instance_does_not_hold_up_a_question()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        await new TestTopics(client).CreateAsync(2, "in");
        await using StreamsApplication first = Start(client, "first:1");
        await using StreamsApplication second = Start(client, "second:1");
        using CancellationTokenSource limit = new(Patience);
        string? key = null;
        while (key is null)
        {
            await Task.Delay(50, limit.Token);
            key = Enumerable.Range(0, 10).Select(static number => $"key-{number}").FirstOrDefault(
                text => first.Streams.Locate("counts", text)?.Active == new HostInfo("second", 1));
        }

        int asked = 0;
        KeyQuery<string, Counts, long> silentOnce = new(
            first.Streams, "counts", static (_, _) => 0,
            (_, _, cancellation) => ++asked == 1 ? SilenceAsync(cancellation) : Task.FromResult(7L));
        Assert.Equal((7, 2), (await silentOnce.AskAsync(key, limit.Token), asked));

        KeyQuery<string, Counts, long> silent = new(
            first.Streams, "counts", static (_, _) => 0, static (_, _, cancellation) => SilenceAsync(cancellation))
        {
            MoveTimeout = TimeSpan.FromSeconds(1),
        };
        long began = Stopwatch.GetTimestamp();
        await Assert.ThrowsAsync<StreamsException>(() => silent.AskAsync(key, limit.Token));
        Assert.InRange(Stopwatch.GetElapsedTime(began).TotalSeconds, 0.9, 10);

        // The instance that has the key can be as silent: here its worker is busy.
        using ManualResetEventSlim isAsked = new();
        KeyQuery<string, Counts, long> busy = new(
            second.Streams, "counts",
            (_, _) => isAsked.Wait(Patience, limit.Token) ? 0 : throw new TimeoutException(),
            static (_, _, _) => throw new NotSupportedException())
        {
            MoveTimeout = TimeSpan.FromSeconds(1),
        };
        await Assert.ThrowsAsync<StreamsException>(() => busy.AskAsync(key, limit.Token));
        isAsked.Set();

        static async Task<long> SilenceAsync(CancellationToken cancellation)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellation);
            return 0;
        }
    }

    [Fact]
    public async Task A_question_that_no_instance_answers_fails()
    {
        KafkaStreams streams = new(new StreamsBuilder().Build(), new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = ClosedPort.Address,
        });
        KeyQuery<string, Counts, long> query = new(
            streams, "counts", static (_, _) => 0, static (_, _, _) => Task.FromResult(0L))
        {
            MoveTimeout = TimeSpan.Zero,
        };

        Assert.Contains("counts", (await Assert.ThrowsAsync<StreamsException>(() => query.AskAsync("key"))).Message);
        await Assert.ThrowsAsync<StreamsException>(() => query.AnswerAsync("key"));
    }

    private StreamsApplication Start(ClientOptions client, string address)
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Count("counts");
        StreamsApplication application = new(builder.Build(), new StreamsOptions("application", client)
        {
            ApplicationServer = address,
            CommitInterval = TimeSpan.FromMilliseconds(100),
            Consumer = static consumer => consumer with { HeartbeatInterval = TimeSpan.FromMilliseconds(200) },
        });
        _queries.Add(HostInfo.Parse(address), new KeyQuery<string, Counts, long>(
            application.Streams, "counts",
            static (store, key) => store.TryGet(key, out ValueAndTimestamp<long> count) ? count.Value : 0,
            (instance, key, cancellation) =>
            {
                Interlocked.Increment(ref _forwarded);
                return _queries[instance].AnswerAsync(key, cancellation);
            })
        {
            MoveTimeout = Patience,
        });
        return application;
    }
}
