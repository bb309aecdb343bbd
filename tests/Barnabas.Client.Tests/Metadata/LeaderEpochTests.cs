using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

public sealed class LeaderEpochTests
{
    /// <summary>Old brokers return outdated epochs during a reassignment, and reject them in fetches.</summary>
    [Theory]
    [InlineData(8, -1)]
    [InlineData(9, 7)]
    public async Task Epochs_of_old_metadata_are_not_sent_with_fetches(short version, int expected)
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 7, 1));
        ApiVersionsResponse versions = FakePeer.AllVersions();
        versions.ApiKeys.Single(static key => key.ApiKey == (short)ApiKey.Metadata).MaxVersion = version;
        broker.On<ApiVersionsRequest>(_ => versions);
        TaskCompletionSource<int> sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        broker.On<FetchRequest>(request =>
        {
            sent.TrySetResult(request.Topics[0].Partitions[0].CurrentLeaderEpoch);
            return null;
        });
        await using KafkaConsumer consumer = new(new ConsumerOptions { BootstrapServers = broker.Address });
        consumer.Assign([new TopicPartition("t", 0)]);
        consumer.Seek(new TopicPartition("t", 0), Offset.Zero);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        while (!sent.Task.IsCompleted)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(20), limit.Token);
        }

        Assert.Equal(expected, await sent.Task);
    }
}
