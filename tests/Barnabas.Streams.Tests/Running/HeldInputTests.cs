using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Client.Tests;
using Barnabas.Protocol;

namespace Barnabas.Streams.Tests;

public sealed class HeldInputTests
{
    /// <summary>Small results of large records do not fill the producer's buffer for a long time.</summary>
    [Fact]
    public async Task A_worker_waits_while_too_much_input_is_kept_for_dead_letters()
    {
        const int Records = 8000;
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        HeldRequests held = new(ApiKey.Produce);
        TestTopics topics = new(new ClientOptions { BootstrapServers = kafka.BootstrapServers });
        await topics.CreateAsync(1, "in", "out", "dead");
        string large = new('x', 10_000);
        await topics.WriteAsync("in", Enumerable.Range(0, Records).Select(i => ("key", large, (long)i)));
        long processed = 0;
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").MapValues(_ => Interlocked.Increment(ref processed)).To("out");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = kafka.BootstrapServers,
            Connect = held.ConnectAsync,
            DeadLetterTopic = "dead",
        });

        await held.Arrived;
        long before = -1;
        while (before != Interlocked.Read(ref processed))
        {
            before = Interlocked.Read(ref processed);
            await Task.Delay(1000);
        }

        Assert.InRange(before, 1, Records * 3 / 4);
        held.Release();
        await topics.UntilAsync("out", new Dictionary<string, long> { ["key"] = Records }, application.Ended);
    }
}
