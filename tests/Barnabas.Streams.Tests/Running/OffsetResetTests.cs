using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>Where a source continues after the records at its committed offset were deleted.</summary>
public sealed class OffsetResetTests
{
    [Fact]
    public async Task The_policy_of_the_source_takes_precedence_over_that_of_the_application()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "in", "counts");
        await topics.WriteAsync("in", Enumerable.Range(0, 10).Select(static value => ("tea", value, 1L)));
        TopicPartition input = new("in", 0);
        await using (KafkaAdmin admin = new(new AdminOptions(client)))
        {
            await admin.AlterGroupOffsetsAsync(
                "application", new Dictionary<TopicPartition, CommittedOffset> { [input] = new(new Offset(2)) });
            (await admin.DeleteRecordsAsync(new Dictionary<TopicPartition, Offset> { [input] = new(6) }))[0]
                .ThrowIfFailed();
        }

        StreamsBuilder builder = new();
        builder.Stream("in", new Consumed<string, int> { AutoOffsetReset = AutoOffsetReset.Earliest })
            .GroupByKey().Count("store").ToStream().To("counts");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", client)
        {
            AutoOffsetReset = AutoOffsetReset.Latest,
            CommitInterval = TimeSpan.FromMilliseconds(100),
        });
        await topics.UntilAsync("counts", new Dictionary<string, long> { ["tea"] = 4 }, application.Ended);
    }
}
