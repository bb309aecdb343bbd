using System.Collections.Concurrent;
using Barnabas.Client.Testing;

namespace Barnabas.Client.Tests;

/// <summary>The broker is down, and the producer would wait for an hour.</summary>
public sealed class CancelledWaitTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ConcurrentQueue<DeliveryFailure> _lost = new();

    [Fact]
    public async Task The_token_ends_the_wait_and_the_record_may_still_be_written()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, int> producer = await ConnectAndStopAsync(kafka);
        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(100));
        Task sending = producer.ProduceAsync("t", default, 1, limit.Token);
        DeliveryCanceledException error =
            await Assert.ThrowsAsync<DeliveryCanceledException>(() => sending.WaitAsync(Patience));
        Assert.Contains("may still be written", error.Message, StringComparison.Ordinal);
        Assert.Equal((true, limit.Token), (sending.IsCanceled, error.CancellationToken));

        await kafka.StartAgainAsync();
        Assert.Equal(2, (await producer.ProduceAsync("t", default, 2)).Offset.Value);
        Assert.Empty(_lost);
    }

    [Fact]
    public async Task A_later_close_with_a_token_ends_one_without_and_what_is_lost_is_reported()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        KafkaProducer<Null, int> producer = await ConnectAndStopAsync(kafka);
        await Assert.ThrowsAsync<DeliveryCanceledException>(
            () => producer.ProduceAsync("t", default, 1, new CancellationToken(canceled: true)).WaitAsync(Patience));
        await producer.EnqueueAsync("t", default, 2);
        Task disposing = producer.DisposeAsync().AsTask();
        await Task.WhenAll(disposing, producer.CloseAsync(new CancellationToken(canceled: true))).WaitAsync(Patience);
        Assert.Equal(2, _lost.Sum(static failure => failure.RecordCount));
        Assert.All(_lost, static failure => Assert.Equal("t", failure.Partition.Topic));
    }

    private async Task<KafkaProducer<Null, int>> ConnectAndStopAsync(EmbeddedBroker kafka)
    {
        KafkaProducer<Null, int> producer = new(new ProducerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            DeliveryTimeout = TimeSpan.FromHours(1),
            DeliveryFailed = _lost.Enqueue,
        });
        await producer.ProduceAsync("t", default, 0);
        await kafka.StopAsync();
        return producer;
    }
}
