using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>Applications that say themselves which records are processed.</summary>
public sealed class StoredOffsetTests : IAsyncLifetime
{
    private static readonly TopicPartition Partition = new("t", 0);

    private EmbeddedBroker _kafka = null!;

    private ConsumerOptions Options => new()
    {
        BootstrapServers = _kafka.BootstrapServers,
        GroupId = "g",
        AutoOffsetReset = AutoOffsetReset.Earliest,
        AutoCommitInterval = TimeSpan.FromMilliseconds(50),
        EnableAutoOffsetStore = false,
    };

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, 10).Select(
            async value => await producer.ProduceAsync("t", default, value)));
    }

    public async Task DisposeAsync() => await _kafka.DisposeAsync();

    [Fact]
    public async Task Only_stored_offsets_are_committed()
    {
        await using KafkaConsumer<Null, int> consumer = new(Options);
        IReadOnlyList<ConsumeResult<Null, int>> records = await ReadAsync(consumer);
        // Several commits are due in this time.
        for (int i = 0; i < 5; i++)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(50));
        }

        Assert.Null(await CommittedAsync(consumer));
        await Task.Run(() => consumer.StoreOffset(records[3]));
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (await CommittedAsync(consumer) != 4)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(20), limit.Token);
        }

        consumer.StoreOffset(Partition, new Offset(6));
        await consumer.CommitAsync();
        Assert.Equal(6, await CommittedAsync(consumer));

        consumer.StoreOffset(records[6]);
        await consumer.CommitAsync(records[8]);
        await consumer.CloseAsync();
        await using KafkaConsumer<Null, int> other = new(Options);
        Assert.Equal(9, await CommittedAsync(other));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_consumer_that_ends_commits_what_is_stored(bool closes)
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        consumer.StoreOffset((await ReadAsync(consumer))[6]);
        if (closes)
        {
            await consumer.CloseAsync();
        }
        else
        {
            consumer.Subscribe([]);
            await consumer.PollAsync(TimeSpan.Zero);
        }

        await using KafkaConsumer<Null, int> other = new(Options);
        Assert.Equal(7, await CommittedAsync(other));
    }

    [Fact]
    public async Task What_a_listener_stores_during_a_revocation_is_committed()
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        StoringListener listener = new(consumer);
        await JoinAsync(consumer, listener);
        // Another subscription of the same member revokes the partition.
        consumer.Subscribe(["other"], listener);
        await UntilRevokedAsync(consumer, listener);
        Assert.Equal(5, await CommittedAsync(consumer));
        Assert.Throws<InvalidOperationException>(() => consumer.StoreOffset(Partition, new Offset(6)));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task What_a_listener_stores_after_the_end_of_the_subscription_is_committed(bool closes, bool commits)
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1), EnableAutoCommit = !commits });
        StoringListener listener = new(consumer) { Commits = commits };
        await JoinAsync(consumer, listener);
        consumer.Subscribe([]);
        if (closes)
        {
            await consumer.CloseAsync();
        }
        else
        {
            await consumer.PollAsync(TimeSpan.Zero);
            Assert.Throws<InvalidOperationException>(() => consumer.StoreOffset(Partition, new Offset(6)));
        }

        await using KafkaConsumer<Null, int> other = new(Options);
        Assert.Equal(5, await CommittedAsync(other));
    }

    [Fact]
    public async Task What_is_committed_after_the_end_of_the_subscription_does_not_go_back_to_what_was_stored()
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        IReadOnlyList<ConsumeResult<Null, int>> records = await ReadAsync(consumer);
        consumer.StoreOffset(records[3]);
        consumer.Subscribe([]);
        await consumer.CommitAsync(records[7]);
        await consumer.PollAsync(TimeSpan.Zero);
        Assert.Equal(8, await CommittedAsync(consumer));
    }

    [Fact]
    public async Task A_partition_that_stays_assigned_without_a_subscription_keeps_what_its_listener_has_stored()
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        await JoinAsync(consumer, new StoringListener(consumer));
        consumer.StoreOffset(Partition, new Offset(2));
        consumer.Assign([Partition]);
        await consumer.PollAsync(TimeSpan.Zero);
        Assert.Equal(5, await CommittedAsync(consumer));
        await consumer.CommitAsync();
        Assert.Equal(5, await CommittedAsync(consumer));
        consumer.StoreOffset(Partition, new Offset(6));
        await consumer.CommitAsync();
        Assert.Equal(6, await CommittedAsync(consumer));
    }

    [Fact]
    public async Task An_assignment_that_a_listener_makes_begins_at_what_was_stored()
    {
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        StoringListener listener = new(consumer)
        {
            Then = () =>
            {
                consumer.Subscribe([]);
                consumer.Assign([Partition]);
            },
        };
        await JoinAsync(consumer, listener);
        consumer.EnforceRebalance();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        IReadOnlyList<ConsumeResult<Null, int>> records;
        do
        {
            records = await consumer.PollAsync(TimeSpan.FromMilliseconds(100), limit.Token);
        }
        while (listener.Calls == 0 || records.Count == 0);

        Assert.Equal(5, records[0].Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_poll_that_is_cancelled_during_the_last_commit_does_not_repeat_the_revocation(bool ends)
    {
        HeldRequests held = new(ApiKey.OffsetCommit);
        await using KafkaConsumer<Null, int> consumer = new(
            Options with { AutoCommitInterval = TimeSpan.FromHours(1), Connect = held.ConnectAsync });
        StoringListener listener = new(consumer);
        await JoinAsync(consumer, listener);
        consumer.Subscribe(ends ? [] : ["other"], listener);
        using CancellationTokenSource cancel = new();
        Task polling = UntilRevokedAsync(consumer, listener, cancel.Token);
        await held.Arrived;
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => polling);
        held.Release();
        await consumer.PollAsync(TimeSpan.Zero);
        await UntilRevokedAsync(consumer, listener);
        Assert.Equal(1, listener.Calls);
        Assert.Equal(5, await CommittedAsync(consumer));
    }

    [Fact]
    public async Task What_cannot_be_stored_is_refused()
    {
        await using KafkaConsumer<Null, int> consumer = new(Options);
        Assert.Throws<InvalidOperationException>(() => consumer.StoreOffset(Partition, new Offset(1)));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => consumer.ForEachAsync(static (_, _) => default, parallelism: 1));
        await using KafkaConsumer<Null, int> automatic = new(Options with { EnableAutoOffsetStore = true });
        automatic.Assign([Partition]);
        Assert.Throws<InvalidOperationException>(() => automatic.StoreOffset(Partition, new Offset(1)));
    }

    private static async Task<IReadOnlyList<ConsumeResult<Null, int>>> ReadAsync(KafkaConsumer<Null, int> consumer)
    {
        consumer.Subscribe("t");
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        List<ConsumeResult<Null, int>> records = [];
        while (records.Count < 10)
        {
            records.AddRange(await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token));
        }

        return records;
    }

    private static async Task JoinAsync(KafkaConsumer<Null, int> consumer, IRebalanceListener listener)
    {
        consumer.Subscribe(["t"], listener);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (consumer.Assignment.Count == 0)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(100), limit.Token);
        }
    }

    private static async Task UntilRevokedAsync(
        KafkaConsumer<Null, int> consumer, StoringListener listener, CancellationToken cancellation = default)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeSpan.FromSeconds(30));
        while (listener.Calls == 0 || consumer.Assignment.Contains(Partition))
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(100), limit.Token);
        }
    }

    private static async Task<long?> CommittedAsync(KafkaConsumer<Null, int> consumer) =>
        (await consumer.CommittedAsync([Partition])).TryGetValue(Partition, out CommittedOffset committed)
            ? committed.Offset.Value
            : null;

    private sealed class StoringListener(KafkaConsumer<Null, int> consumer) : IRebalanceListener
    {
        /// <summary>How often the partition was revoked.</summary>
        public int Calls { get; private set; }

        /// <summary>True to commit what is stored, for consumers without automatic commits.</summary>
        public bool Commits { get; init; }

        /// <summary>Called after the offset was stored.</summary>
        public Action? Then { get; init; }

        public ValueTask OnAssignedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;

        public async ValueTask OnRevokedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
        {
            if (partitions.Contains(Partition))
            {
                consumer.StoreOffset(Partition, new Offset(5));
                Calls++;
                if (Commits)
                {
                    await consumer.CommitAsync(cancellation);
                }

                Then?.Invoke();
            }
        }

        public ValueTask OnLostAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;
    }
}
