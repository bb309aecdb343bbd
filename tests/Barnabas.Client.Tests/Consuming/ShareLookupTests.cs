using System.Collections.Concurrent;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>A share consumer gets three records, once, and their deserializer depends on a registry.</summary>
public sealed class ShareLookupTests : IAsyncLifetime
{
    private const sbyte Renewal = 4;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ScriptedBroker _broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
    private readonly ConcurrentQueue<ClientEvent> _events = new();
    private readonly ConcurrentDictionary<long, Acknowledgement> _acknowledged = new();
    private readonly TaskCompletionSource _renewed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _lockMs = 120_000;
    private int _fetches;
    private int _lookups;

    private ShareConsumerOptions Options => new()
    {
        BootstrapServers = _broker.Address,
        GroupId = "g",
        RetryBackoff = TimeSpan.FromMilliseconds(20),
        RetryBackoffMax = TimeSpan.FromMilliseconds(20),
        EventRaised = _events.Enqueue,
    };

    private string Acknowledged => string.Join(' ', _acknowledged.OrderBy(pair => pair.Key).Select(pair => pair.Value));

    public Task InitializeAsync()
    {
        Uuid topic = _broker.Topics[0].TopicId;
        _broker.On<ShareGroupHeartbeatRequest>(request => new ShareGroupHeartbeatResponse
        {
            MemberId = request.MemberId,
            MemberEpoch = 1,
            HeartbeatIntervalMs = 1000,
            Assignment = new() { TopicPartitions = [new() { TopicId = topic, Partitions = [0] }] },
        });
        _broker.On<ShareFetchRequest>(request =>
        {
            foreach (var batch in request.Topics.SelectMany(static fetchTopic => fetchTopic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches))
            {
                Note(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes[0]);
            }

            return new ShareFetchResponse
            {
                AcquisitionLockTimeoutMs = _lockMs,
                Responses =
                    Interlocked.Increment(ref _fetches) > 1 ? [] : [new() { TopicId = topic, Partitions = [Three()] }],
            };
        });
        _broker.On<ShareAcknowledgeRequest>(request =>
        {
            foreach (var batch in request.Topics.SelectMany(static acknowledgeTopic => acknowledgeTopic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches))
            {
                Note(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes[0]);
            }

            return new ShareAcknowledgeResponse();
        });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [Theory]
    [InlineData("poll", false)]
    [InlineData("consume", false)]
    [InlineData("each", false)]
    [InlineData("poll", true)]
    public async Task Records_wait_for_the_registry_within_their_first_delivery(string method, bool blocks)
    {
        Registry registry = new(_ => ++_lookups <= 10 ? throw new HttpRequestException("down") : Task.CompletedTask);
        KafkaShareConsumer<Null, string> consumer = Subscribed(Options, blocks ? new Blocking(registry) : registry);
        Assert.Equal("a b c", await ReadAsync(consumer, method, 3));
        await consumer.CloseAsync();
        Assert.Equal("Accept Accept Accept", Acknowledged);
        Assert.Contains(_events, static raised => raised.Kind == ClientEventKind.LookupFailed);
    }

    [Fact]
    public async Task A_poll_ends_in_time_and_the_next_does_not_accept_what_nobody_has_seen()
    {
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(
            Options, new Registry(_ => ++_lookups is > 1 and < 8 ? throw new IOException("down") : Task.CompletedTask));
        Assert.Equal("a", Assert.Single(await consumer.PollAsync(Patience)).Record.Value);
        Assert.Empty(await consumer.PollAsync(TimeSpan.Zero));
        Assert.Empty(await consumer.PollAsync(TimeSpan.Zero));
        await consumer.CommitAsync();
        Assert.Equal("Accept", Acknowledged);
        Assert.Equal("b c", await ReadAsync(consumer, "poll", 2));
    }

    [Fact]
    public async Task Locks_are_renewed_while_a_lookup_hangs()
    {
        _lockMs = 6000;
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Options, new Registry(_ => _renewed.Task));
        Assert.Equal("a b c", await ReadAsync(consumer, "consume", 3));
    }

    [Fact]
    public async Task A_record_that_waits_for_the_registry_is_not_stuck()
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed(
            Options with { PollIntervalMax = TimeSpan.FromSeconds(1) },
            new Registry(_ => ++_lookups <= 75 ? throw new HttpRequestException("down") : Task.CompletedTask));
        Assert.Equal("a b c", await ReadAsync(consumer, "each", 3));
        await consumer.CloseAsync();
        Assert.DoesNotContain(_events, static raised => raised.Kind == ClientEventKind.HandlerStuck);
    }

    [Theory]
    [InlineData("poll")]
    [InlineData("consume")]
    public async Task An_unreadable_record_is_rejected_and_costs_the_others_no_delivery(string method)
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed(
            Options, new Registry(static value => value == "a" ? throw new FormatException() : Task.CompletedTask));
        Assert.False(
            (await Assert.ThrowsAsync<RecordDeserializationException>(() => ReadAsync(consumer, method, 3)))
            .IsTransient);
        Assert.Equal("b c", await ReadAsync(consumer, method, 2));
        await consumer.CloseAsync();
        Assert.Equal("Reject Accept Accept", Acknowledged);
    }

    private static KafkaShareConsumer<Null, string> Subscribed(
        ShareConsumerOptions options, IDeserializer<string> values)
    {
        KafkaShareConsumer<Null, string> consumer = new(options, values: values);
        consumer.Subscribe("t");
        return consumer;
    }

    private static async Task<string> ReadAsync(KafkaShareConsumer<Null, string> consumer, string method, int count)
    {
        using CancellationTokenSource stop = new(Patience);
        List<string?> values = [];
        async ValueTask TakeAsync(SharedRecord<Null, string> record, CancellationToken cancellation)
        {
            values.Add(record.Record.Value);
            consumer.Acknowledge(record, Acknowledgement.Accept);
            await (values.Count == count ? stop.CancelAsync() : Task.CompletedTask);
        }

        try
        {
            if (method == "each")
            {
                await consumer.ForEachAsync(TakeAsync, parallelism: 1, stop.Token);
            }
            else if (method == "consume")
            {
                await foreach (SharedRecord<Null, string> record in consumer.ConsumeAsync(stop.Token))
                {
                    await TakeAsync(record, stop.Token);
                }
            }

            while (values.Count < count)
            {
                foreach (SharedRecord<Null, string> record in await consumer.PollAsync(Patience, stop.Token))
                {
                    await TakeAsync(record, stop.Token);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The caller checks what has arrived.
        }

        return string.Join(' ', values);
    }

    private static ShareFetchResponse.PartitionData Three()
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(0) });
        foreach (byte value in "abc"u8)
        {
            Assert.True(builder.TryAppend(1, OptionalBytes.Null, new OptionalBytes(new[] { value }.AsSpan())));
        }

        return new ShareFetchResponse.PartitionData
        {
            Records = builder.Build().ToArray(),
            AcquiredRecords = [new() { FirstOffset = 0, LastOffset = 2, DeliveryCount = 1 }],
        };
    }

    private void Note(long first, long last, sbyte type)
    {
        for (long offset = first; offset <= last; offset++)
        {
            _ = type == Renewal ? _renewed.TrySetResult() : _acknowledged.TryAdd(offset, (Acknowledgement)type);
        }
    }

    private sealed class Registry(Func<string, Task> lookUp) : IPreparingDeserializer<string>
    {
        public bool IsReady(ReadOnlySpan<byte> data, in SerializationContext context) => false;

        public ValueTask PrepareAsync(
            ReadOnlyMemory<byte> data, SerializationContext context, CancellationToken cancellation) =>
            new(LookUpAsync(data.Span).WaitAsync(cancellation));

        public Task LookUpAsync(ReadOnlySpan<byte> data) => lookUp(Encoding.UTF8.GetString(data));

        public string Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
            Encoding.UTF8.GetString(data);
    }

    private sealed class Blocking(Registry registry) : IDeserializer<string>
    {
        public string Deserialize(ReadOnlySpan<byte> data, in SerializationContext context)
        {
            Assert.True(registry.LookUpAsync(data).IsCompletedSuccessfully);
            return registry.Deserialize(data, context);
        }
    }
}
