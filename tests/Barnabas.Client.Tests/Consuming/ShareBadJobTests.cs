using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>A job that hangs or ends its worker must not take other jobs with it.</summary>
public sealed class ShareBadJobTests : IAsyncLifetime
{
    private const int Jobs = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ScriptedBroker _broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
    private readonly ConcurrentQueue<int> _epochs = new();
    private readonly ConcurrentDictionary<long, bool> _released = new();
    private int _jobsPerFetch = 1;
    private short _deliveryCount = 1;
    private int _next;

    private ShareConsumerOptions Options => new() { BootstrapServers = _broker.Address, GroupId = "g" };

    private ShareConsumerOptions Impatient => Options with { PollIntervalMax = TimeSpan.FromMilliseconds(500) };

    public Task InitializeAsync()
    {
        Uuid topic = _broker.Topics[0].TopicId;
        _broker.On<ShareGroupHeartbeatRequest>(request =>
        {
            _epochs.Enqueue(request.MemberEpoch);
            return new ShareGroupHeartbeatResponse
            {
                MemberId = request.MemberId,
                MemberEpoch = 1,
                HeartbeatIntervalMs = 100,
                Assignment = new() { TopicPartitions = [new() { TopicId = topic, Partitions = [0] }] },
            };
        });
        _broker.On<ShareFetchRequest>(_ => new ShareFetchResponse
        {
            AcquisitionLockTimeoutMs = 15_000,
            Responses = _next < Jobs ? [new() { TopicId = topic, Partitions = [NextJobs()] }] : [],
        });
        _broker.On<ShareAcknowledgeRequest>(request =>
        {
            foreach (ShareAcknowledgeRequest.AcknowledgementBatch batch in request.Topics
                .SelectMany(static topic => topic.Partitions)
                .SelectMany(static partition => partition.AcknowledgementBatches)
                .Where(static batch => batch.AcknowledgeTypes[0] == (sbyte)Acknowledgement.Release))
            {
                _released[batch.LastOffset] = true;
            }

            return new ShareAcknowledgeResponse();
        });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task A_member_that_does_not_poll_leaves_its_group_until_it_polls_again()
    {
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Impatient);
        Assert.Single(await consumer.PollAsync(Patience));

        await UntilAsync(() => _epochs.Last() == -1);
        _epochs.Clear();

        // Heartbeats run beside polls, so a poll can return before the broker has seen the join.
        using CancellationTokenSource patience = new(Patience);
        do
        {
            Assert.Single(await consumer.PollAsync(Patience));
            await Task.Delay(100, patience.Token);
        }
        while (!_epochs.Contains(0));
    }

    [Fact]
    public async Task Buffered_records_are_released_when_all_handlers_are_stuck()
    {
        _jobsPerFetch = Jobs;
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Impatient);

        await HandleUntilAsync(
            consumer,
            static token => Task.Delay(Timeout.Infinite, token),
            parallelism: 1,
            () => _released.ContainsKey(Jobs - 1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Jobs)]
    public async Task The_last_attempts_of_records_run_one_after_the_other(int jobsPerFetch)
    {
        _jobsPerFetch = jobsPerFetch;
        _deliveryCount = 5;
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Options);
        ConcurrentQueue<string> steps = new();

        await HandleUntilAsync(
            consumer,
            async token =>
            {
                steps.Enqueue("begin");
                await Task.Delay(300, token);
                steps.Enqueue("end");
            },
            parallelism: Jobs,
            () => steps.Count == 2 * Jobs);

        Assert.Equal("begin end begin end begin end", string.Join(' ', steps));
    }

    /// <summary>The broker delivers all jobs together each time, as different brokers may.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Within_two_deliveries_every_job_gets_its_turn_before_one_that_ends_the_worker(int fatal)
    {
        _jobsPerFetch = Jobs;
        ConcurrentDictionary<long, bool> done = new();
        for (_deliveryCount = 3; _deliveryCount <= 4; _deliveryCount++)
        {
            _next = 0;
            await using KafkaShareConsumer<Null, string> consumer = Subscribed(Options);
            await Assert.ThrowsAsync<InvalidOperationException>(
                () => consumer.ForEachAsync(HandleAsync, Jobs).WaitAsync(Patience));
        }

        Assert.Equal(Jobs - 1, done.Count);

        async ValueTask HandleAsync(SharedRecord<Null, string> job, CancellationToken cancellation)
        {
            if (job.Record.Offset.Value == fatal)
            {
                throw new InvalidOperationException();
            }

            await Task.Delay(200, cancellation);
            done[job.Record.Offset.Value] = true;
        }
    }

    [Fact]
    public async Task A_last_attempt_that_is_stuck_does_not_stop_the_other_handlers()
    {
        _deliveryCount = 5;
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Impatient);
        int running = 0;

        await HandleUntilAsync(
            consumer,
            token => Task.Delay(Interlocked.Increment(ref running) == 1 ? Timeout.Infinite : 0, token),
            parallelism: Jobs,
            () => Volatile.Read(ref running) == Jobs);
    }

    [Fact]
    public async Task Records_that_have_failed_once_do_not_wait_for_each_other()
    {
        _deliveryCount = 2;
        await using KafkaShareConsumer<Null, string> consumer = Subscribed(Options);
        int running = 0;

        await HandleUntilAsync(
            consumer,
            token =>
            {
                Interlocked.Increment(ref running);
                return Task.Delay(Timeout.Infinite, token);
            },
            parallelism: Jobs,
            () => Volatile.Read(ref running) == Jobs);
    }

    private static KafkaShareConsumer<Null, string> Subscribed(ShareConsumerOptions options)
    {
        KafkaShareConsumer<Null, string> consumer = new(options);
        consumer.Subscribe("t");
        return consumer;
    }

    private static async Task HandleUntilAsync(
        KafkaShareConsumer<Null, string> consumer,
        Func<CancellationToken, Task> handle,
        int parallelism,
        Func<bool> condition)
    {
        using CancellationTokenSource stop = new();
        Task handling = consumer.ForEachAsync((_, token) => new ValueTask(handle(token)), parallelism, stop.Token);
        await UntilAsync(condition);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using CancellationTokenSource patience = new(Patience);
        while (!condition())
        {
            await Task.Delay(10, patience.Token);
        }
    }

    private ShareFetchResponse.PartitionData NextJobs()
    {
        int first = _next;
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(first) });
        for (; _next < first + _jobsPerFetch; _next++)
        {
            Assert.True(builder.TryAppend(1, OptionalBytes.Null, new OptionalBytes("job"u8)));
        }

        return new ShareFetchResponse.PartitionData
        {
            Records = builder.Build().ToArray(),
            AcquiredRecords = [new() { FirstOffset = first, LastOffset = _next - 1, DeliveryCount = _deliveryCount }],
        };
    }
}
