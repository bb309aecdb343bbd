using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>What follows a failed worker is up to the application.</summary>
[Trait("Category", "Peer")]
public sealed class FailureHandlerTests(StreamsGroupCluster cluster) : IClassFixture<StreamsGroupCluster>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [PeerFact]
    public async Task Another_worker_continues_where_the_first_one_failed()
    {
        await cluster.CreateAsync(1, "replaced", "replaced-counts");
        int failures = 0;
        await using StreamsApplication application = Start(
            "replaced", StreamsGroupProtocol.Classic, FailureResponse.ReplaceWorker,
            () => Interlocked.Increment(ref failures) == 1);
        await cluster.WriteAsync("replaced", [("key", "tea", 1L), ("key", "tea", 2L)]);
        await cluster.UntilAsync(
            "replaced-counts", new Dictionary<string, long> { ["key"] = 2 }, application.Ended);
        Assert.Equal(3, failures);
    }

    [PeerFact]
    public Task All_instances_of_a_classic_group_end() => EndAllAsync("classic-end", StreamsGroupProtocol.Classic);

    [PeerFact]
    public Task All_instances_of_a_streams_group_end() => EndAllAsync("streams-end", StreamsGroupProtocol.Streams);

    [PeerFact]
    public async Task The_record_that_ended_an_instance_is_in_the_dead_letter_topic()
    {
        await cluster.CreateAsync(1, "numbers", "numbers-out", "numbers-dead");
        await cluster.WriteAsync("numbers", [("a", "1", 1L), ("b", "two", 2L)]);
        StreamsBuilder builder = new();
        builder.Stream<string, string>("numbers").MapValues(int.Parse).To("numbers-out");
        await using StreamsApplication application = new(
            builder.Build(), new StreamsOptions("numbers-application", cluster.Client)
            {
                Guarantee = ProcessingGuarantee.ExactlyOnce,
                DeadLetterTopic = "numbers-dead",
            });
        StreamsException error =
            await Assert.ThrowsAsync<StreamsException>(() => application.Ended.WaitAsync(Patience));
        Assert.IsType<FormatException>(error.InnerException);

        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions(cluster.Client)
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        consumer.Assign([new TopicPartition("numbers-dead", 0)]);
        Assert.Equal("two", Assert.Single(await consumer.PollAsync(Patience)).Value);
    }

    private async Task EndAllAsync(string input, StreamsGroupProtocol protocol)
    {
        await cluster.CreateAsync(2, input, input + "-counts");
        const FailureResponse stop = FailureResponse.StopApplication;
        await using StreamsApplication first = Start(input, protocol, stop, static () => true);
        await using StreamsApplication second = Start(input, protocol, stop, static () => true);
        while (first.Streams.State != StreamsState.Running || second.Streams.State != StreamsState.Running)
        {
            await Task.Delay(50);
        }

        await cluster.WriteAsync(input, [("key", "tea", 1L)]);
        Exception?[] ends = await Task.WhenAll(EndOf(first), EndOf(second)).WaitAsync(Patience);
        Assert.All(ends, static end => Assert.IsType<StreamsException>(end));
        Assert.Single(ends, static end => end!.InnerException is InvalidOperationException);
    }

    private static async Task<Exception?> EndOf(StreamsApplication application)
    {
        await application.Ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return application.Ended.Exception?.InnerException;
    }

    private StreamsApplication Start(
        string input, StreamsGroupProtocol protocol, FailureResponse response, Func<bool> fails)
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>(input)
            .Peek((_, _) => _ = fails() ? throw new InvalidOperationException("broken") : 0)
            .GroupByKey().Count("counts").ToStream().To(input + "-counts");
        return new StreamsApplication(builder.Build(), new StreamsOptions(input + "-application", cluster.Client)
        {
            GroupProtocol = protocol,
            FailureHandler = _ => response,
            CommitInterval = TimeSpan.FromMilliseconds(100),
            Consumer = static consumer => consumer with { HeartbeatInterval = TimeSpan.FromMilliseconds(200) },
        });
    }
}
