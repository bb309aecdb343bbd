using System.Globalization;
using System.Text;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class ClosingDuringHandlingTests
{
    private const int PollRecordsMax = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TopicPartition Slow = new("a", 0);
    private static readonly TopicPartition Quick = new("b", 0);

    /// <summary>Twice as many records as one poll returns are read before some are handled.</summary>
    [Fact]
    public async Task A_consumer_that_is_closed_while_it_waits_for_a_handler_commits_what_the_others_have_done()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<string, int> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, (2 * PollRecordsMax) - 1).Select(
            async value => await producer.ProduceAsync(Slow.Topic, KeyOf(lane: 0), value)));
        await producer.ProduceAsync(Quick.Topic, KeyOf(lane: 1), 0);
        ConsumerOptions options = new()
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "g",
            PollRecordsMax = PollRecordsMax,
            AutoCommitInterval = TimeSpan.FromHours(1),
            Time = new LongSecond(),
        };
        KafkaConsumer<string, int> consumer = new(options);
        consumer.Assign([Slow, Quick]);
        consumer.Seek(Slow, Offset.Zero);
        consumer.Seek(Quick, Offset.Zero);
        TaskCompletionSource handled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task handling = consumer.ForEachAsync(
            async (record, cancellation) =>
            {
                // The other handler returns when the consumer waits already.
                await Task.Delay(
                    record.Partition == Slow ? Patience : TimeSpan.FromMilliseconds(200), cancellation);
                handled.TrySetResult();
            },
            parallelism: 2);
        await handled.Task.WaitAsync(Patience);
        // Until the handler has returned.
        await Task.Delay(200);
        await consumer.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => handling.WaitAsync(Patience));

        await using KafkaConsumer<string, int> next = new(options);
        Assert.Equal(1, (await next.CommittedAsync([Quick]))[Quick].Offset.Value);
    }

    private static string KeyOf(int lane) => Enumerable.Range(0, 100)
        .Select(static number => number.ToString(CultureInfo.InvariantCulture))
        .First(key => Murmur2.Partition(Encoding.UTF8.GetBytes(key), 2) == lane);

    /// <summary>The system's clock, but waits of a second do not end by themselves.</summary>
    private sealed class LongSecond : TimeProvider
    {
        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new Timer(base.CreateTimer(callback, state, dueTime, period));

        private sealed class Timer(ITimer timer) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) =>
                timer.Change(dueTime == TimeSpan.FromSeconds(1) ? Timeout.InfiniteTimeSpan : dueTime, period);

            public void Dispose() => timer.Dispose();

            public ValueTask DisposeAsync() => timer.DisposeAsync();
        }
    }
}
