using System.Collections.Concurrent;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>A share consumer gets the record "lost" at offset 7, and then "new" at the same offset.</summary>
public sealed class ShareTruncationTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ScriptedBroker _broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
    private readonly ConcurrentQueue<Acknowledgement> _acknowledged = new();
    private Action? _duringSecondFetch;
    private int _fetches;

    private ShareConsumerOptions Options => new()
    {
        BootstrapServers = _broker.Address,
        GroupId = "g",
        AcknowledgementMode = ShareAcknowledgementMode.Explicit,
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
        _broker.On<ShareFetchRequest>(request =>
        {
            Note(request.Topics.SelectMany(static fetchTopic => fetchTopic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches)
                .SelectMany(static batch => batch.AcknowledgeTypes));
            int fetch = Interlocked.Increment(ref _fetches);
            if (fetch == 2)
            {
                _duringSecondFetch?.Invoke();
            }

            return new ShareFetchResponse
            {
                AcquisitionLockTimeoutMs = 3_600_000,
                Responses = fetch > 2 ? [] : [new() { TopicId = topic, Partitions = [Delivery(fetch)] }],
            };
        });
        _broker.On<ShareAcknowledgeRequest>(request =>
        {
            Note(request.Topics.SelectMany(static acknowledgeTopic => acknowledgeTopic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches)
                .SelectMany(static batch => batch.AcknowledgeTypes));
            return new ShareAcknowledgeResponse();
        });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task A_slow_handler_of_the_lost_record_does_not_accept_the_new_one()
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed();
        TaskCompletionSource isNewRunning = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenSource stop = new();
        TaskCompletionSource isLostRunning = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _duringSecondFetch = () => isLostRunning.Task.Wait(Patience);
        Task handling = consumer.ForEachAsync(
            async (record, token) =>
            {
                if (record.Record.Value == "lost")
                {
                    isLostRunning.SetResult();
                    await isNewRunning.Task;
                    return;
                }

                isNewRunning.SetResult();
                await Task.Delay(Timeout.Infinite, token);
            },
            parallelism: 2,
            stop.Token);

        // With both handlers busy, the next fetch follows the end of the first.
        using CancellationTokenSource patience = new(Patience);
        while (Volatile.Read(ref _fetches) < 3)
        {
            await Task.Delay(20, patience.Token);
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
        await consumer.CloseAsync();
        Assert.Equal([Acknowledgement.Release], _acknowledged);
    }

    [Fact]
    public async Task The_lost_record_can_be_neither_acknowledged_nor_renewed()
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed();
        SharedRecord<Null, string> lost = Assert.Single(await consumer.PollAsync(Patience));
        SharedRecord<Null, string> next = Assert.Single(await consumer.PollAsync(Patience));
        Assert.Throws<InvalidOperationException>(() => consumer.Acknowledge(lost, Acknowledgement.Accept));
        await Assert.ThrowsAsync<InvalidOperationException>(() => consumer.RenewAsync(lost));
        consumer.Acknowledge(next, Acknowledgement.Reject);
        await consumer.CloseAsync();
        Assert.Equal([Acknowledgement.Reject], _acknowledged);
    }

    [Fact]
    public async Task An_acknowledgement_during_the_fetch_of_the_new_record_is_not_sent()
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed();
        SharedRecord<Null, string> lost = Assert.Single(await consumer.PollAsync(Patience));
        _duringSecondFetch = () => consumer.Acknowledge(lost, Acknowledgement.Accept);
        Assert.Equal("new", Assert.Single(await consumer.PollAsync(Patience)).Record.Value);
        await consumer.CommitAsync();
        await consumer.CloseAsync();
        Assert.Equal([Acknowledgement.Release], _acknowledged);
    }

    [Fact]
    public async Task The_lost_record_cannot_be_acknowledged_while_the_new_one_waits_for_a_poll()
    {
        KafkaShareConsumer<Null, string> consumer = Subscribed();
        SharedRecord<Null, string> lost = Assert.Single(await consumer.PollAsync(Patience));
        using CancellationTokenSource stop = new();
        TaskCompletionSource isStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _duringSecondFetch = () =>
        {
            stop.Cancel();
            isStopped.Task.Wait(Patience);
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => consumer.PollAsync(Patience, stop.Token).AsTask());
        isStopped.SetResult();

        // Waits for the fetch.
        await consumer.CommitAsync();
        Assert.Throws<InvalidOperationException>(() => consumer.Acknowledge(lost, Acknowledgement.Accept));
        await consumer.CloseAsync();
        Assert.Empty(_acknowledged);
    }

    private static ShareFetchResponse.PartitionData Delivery(int fetch)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(7) });
        Assert.True(builder.TryAppend(
            fetch, OptionalBytes.Null, new OptionalBytes(Encoding.UTF8.GetBytes(fetch == 1 ? "lost" : "new"))));
        return new ShareFetchResponse.PartitionData
        {
            Records = builder.Build().ToArray(),
            AcquiredRecords = [new() { FirstOffset = 7, LastOffset = 7, DeliveryCount = 1 }],
        };
    }

    private KafkaShareConsumer<Null, string> Subscribed()
    {
        KafkaShareConsumer<Null, string> consumer = new(Options);
        consumer.Subscribe("t");
        return consumer;
    }

    private void Note(IEnumerable<sbyte> types)
    {
        foreach (sbyte type in types)
        {
            _acknowledged.Enqueue((Acknowledgement)type);
        }
    }
}
