using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Client.Tests;
using Barnabas.Protocol;

namespace Barnabas.Streams.Tests;

/// <summary>The group's coordinator does not store offsets for a while, but the results are written.</summary>
public sealed class LateCommitTests
{
    [Fact]
    public async Task Tasks_continue_and_commit_later()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        HeldRequests held = new(ApiKey.OffsetCommit);
        TestTopics topics = new(new ClientOptions { BootstrapServers = kafka.BootstrapServers });
        await topics.CreateAsync(1, "in", "counts");
        int processed = 0;
        ConcurrentQueue<KafkaException> failures = new();
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").Peek((_, _) => Interlocked.Increment(ref processed))
            .GroupByKey().Count("store").ToStream().To("counts");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = kafka.BootstrapServers,
            Connect = held.ConnectAsync,
            CommitInterval = TimeSpan.FromMilliseconds(100),
            CommitFailed = failures.Enqueue,
            TasksRestarted = static error => Assert.Fail($"{error}"),
            Consumer = static consumer => consumer with
            {
                RequestTimeout = TimeSpan.FromMilliseconds(300),
                CallTimeout = TimeSpan.FromMilliseconds(500),
            },
        });

        await topics.WriteAsync("in", [("tea", "x", 1L)]);
        await topics.UntilAsync("counts", new Dictionary<string, long> { ["tea"] = 1 }, application.Ended);
        await held.Arrived;
        while (failures.Count < 3)
        {
            Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
            await Task.Delay(50);
        }

        held.Release();

        await topics.WriteAsync("in", [("tea", "x", 2L)]);
        await topics.UntilAsync("counts", new Dictionary<string, long> { ["tea"] = 2 }, application.Ended);
        Assert.Equal(2, processed);
    }
}
