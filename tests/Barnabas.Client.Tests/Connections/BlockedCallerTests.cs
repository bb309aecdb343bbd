using Barnabas.Client.Testing;

namespace Barnabas.Client.Tests;

/// <summary>A thread with a synchronization context, such as that of a window, blocks on each call.</summary>
public sealed class BlockedCallerTests
{
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task No_call_needs_the_context_of_its_caller(GroupProtocol protocol)
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        BlockedContext context = new();
        Task<string?> calls = Task.Factory.StartNew(
            () =>
            {
                SynchronizationContext.SetSynchronizationContext(context);
                return Call(kafka.BootstrapServers, protocol);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        await Task.WhenAny(calls, context.Used.Task).WaitAsync(TimeSpan.FromSeconds(90));
        Assert.False(context.Used.Task.IsCompleted);
        Assert.Equal("tea", await calls);
    }

    private static string? Call(string servers, GroupProtocol protocol)
    {
        KafkaProducer<Null, string> producer =
            new(new ProducerOptions { BootstrapServers = servers, TransactionalId = "x" });
        producer.InitTransactionsAsync().Wait();
        producer.BeginTransaction();
        producer.ProduceAsync("t", default, "tea").Wait();
        producer.CommitTransactionAsync().Wait();
        producer.CloseAsync().Wait();

        KafkaConsumer<Null, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = servers,
            GroupId = "g",
            GroupProtocol = protocol,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Subscribe("t");
        string? value = consumer.PollAsync(TimeSpan.FromSeconds(60)).AsTask().Result[0].Value;
        consumer.CommitAsync().Wait();
        consumer.CloseAsync().Wait();
        return value;
    }

    private sealed class BlockedContext : SynchronizationContext
    {
        public TaskCompletionSource Used { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void Post(SendOrPostCallback d, object? state) => Used.TrySetResult();
    }
}
