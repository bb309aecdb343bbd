using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>A share consumer has acquired the one record at offset 7, and its handler or the broker hangs.</summary>
public sealed class ShareHandlerTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ScriptedBroker _broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
    private readonly ConcurrentQueue<ClientEvent> _events = new();
    private readonly TaskCompletionSource _running = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Acknowledgement> _acknowledged =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationToken _handlerToken;
    private int _fetches;

    private ShareConsumerOptions Options => new()
    {
        BootstrapServers = _broker.Address,
        GroupId = "g",
        RequestTimeout = TimeSpan.FromHours(1),
        EventRaised = _events.Enqueue,
    };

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
        _broker.On<ShareFetchRequest>(_ => new ShareFetchResponse
        {
            AcquisitionLockTimeoutMs = 15_000,
            Responses =
                Interlocked.Increment(ref _fetches) > 1 ? [] : [new() { TopicId = topic, Partitions = [One()] }],
        });
        _broker.On<ShareAcknowledgeRequest>(request =>
        {
            foreach (sbyte type in request.Topics.SelectMany(static acknowledgeTopic => acknowledgeTopic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches)
                .SelectMany(static batch => batch.AcknowledgeTypes))
            {
                // Not the renewals.
                _ = Enum.IsDefined((Acknowledgement)type) && _acknowledged.TrySetResult((Acknowledgement)type);
            }

            return new ShareAcknowledgeResponse();
        });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task The_record_of_a_stuck_handler_is_reported_and_released()
    {
        await using KafkaShareConsumer<Null, string> consumer =
            new(Options with { PollIntervalMax = TimeSpan.FromMilliseconds(200) });
        using CancellationTokenSource stop = new();
        Task handling = HandleAsync(consumer, stop.Token);
        Assert.Equal(Acknowledgement.Release, await _acknowledged.Task.WaitAsync(Patience));
        Assert.Contains("t-0 at offset 7", consumer.Handlers.Stuck, StringComparison.Ordinal);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
        await consumer.CloseAsync();
        Assert.Contains(_events, static raised => raised.Kind == ClientEventKind.HandlerStuck);
    }

    [Fact]
    public async Task A_handler_that_is_given_time_finishes_and_its_record_is_accepted()
    {
        await using KafkaShareConsumer<Null, string> consumer = new(Options);
        consumer.Handlers.Grace = (CancellationToken.None, CancellationToken.None);
        using CancellationTokenSource stop = new();
        Task handling = HandleAsync(consumer, stop.Token);
        await _running.Task.WaitAsync(Patience);
        await stop.CancelAsync();
        _release.SetResult();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
        Assert.Equal(Acknowledgement.Accept, await _acknowledged.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_handler_that_is_abandoned_before_its_time_is_up_is_cancelled()
    {
        await using KafkaShareConsumer<Null, string> consumer = new(Options);
        using CancellationTokenSource stop = new();
        consumer.Handlers.Grace = (CancellationToken.None, stop.Token);
        Task handling = HandleAsync(consumer, stop.Token);
        await _running.Task.WaitAsync(Patience);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
        Assert.True(_handlerToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Closing_ends_with_its_token_and_reports_what_was_not_acknowledged()
    {
        _broker.On<ShareAcknowledgeRequest>(static _ => null);
        KafkaShareConsumer<Null, string> consumer = new(Options);
        consumer.Subscribe("t");
        consumer.Acknowledge(Assert.Single(await consumer.PollAsync(Patience)), Acknowledgement.Accept);
        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(200));
        await consumer.CloseAsync(limit.Token).WaitAsync(Patience);
        using CancellationTokenSource patience = new(Patience);
        while (!_events.Any(static raised => raised.Kind == ClientEventKind.AcknowledgementFailed))
        {
            await Task.Delay(20, patience.Token);
        }
    }

    private static ShareFetchResponse.PartitionData One()
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(7) });
        Assert.True(builder.TryAppend(1, OptionalBytes.Null, new OptionalBytes("tea"u8)));
        return new ShareFetchResponse.PartitionData
        {
            Records = builder.Build().ToArray(),
            AcquiredRecords = [new() { FirstOffset = 7, LastOffset = 7, DeliveryCount = 1 }],
        };
    }

    private Task HandleAsync(KafkaShareConsumer<Null, string> consumer, CancellationToken stop)
    {
        consumer.Subscribe("t");
        return consumer.ForEachAsync(
            async (_, token) =>
            {
                _handlerToken = token;
                _running.SetResult();
                await _release.Task.WaitAsync(token);
            },
            parallelism: 1,
            stop);
    }
}
