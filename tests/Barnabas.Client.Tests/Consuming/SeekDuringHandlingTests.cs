using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>
/// Seeks and other calls while records are handled. The last one counts, whatever becomes of those records.
/// </summary>
public sealed class SeekDuringHandlingTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TopicPartition Partition = new("t", 0);

    private EmbeddedBroker _kafka = null!;
    private KafkaConsumer<Null, int> _consumer = null!;

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, 10).Select(
            async value => await producer.ProduceAsync(Partition.Topic, default, value)));
        _consumer = Consumer();
        _consumer.Assign([Partition]);
        _consumer.SeekToBeginning(Partition);
    }

    public async Task DisposeAsync()
    {
        await _consumer.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    [InlineData(8)]
    public async Task The_next_handling_begins_where_the_last_seek_went(int? target)
    {
        using CancellationTokenSource stop = new();
        await HandleUntilAsync(
            5,
            async cancellation =>
            {
                Seek(target);
                await stop.CancelAsync();
                await Task.Delay(Patience, cancellation);
            },
            stop);
        Assert.Equal(target ?? 0, await FirstAsync());
    }

    [Fact]
    public async Task Records_from_before_the_seek_are_not_handled_after_it()
    {
        using CancellationTokenSource stop = new();
        List<int> handled = await HandleUntilAsync(
            5,
            async cancellation =>
            {
                _consumer.Seek(Partition, new Offset(8));
                await _consumer.CommitAsync(cancellation);
            },
            stop,
            last: 9);
        Assert.Equal([0, 1, 2, 3, 4, 5, 8, 9], handled);
        Assert.Equal(8, (await _consumer.CommittedAsync([Partition]))[Partition].Offset.Value);
    }

    /// <summary>Queued records of the ended subscription are dropped, so they must be read again.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_record_is_left_out_when_an_assignment_replaces_the_subscription(bool duringRebalance)
    {
        await _consumer.DisposeAsync();
        _consumer = Consumer();
        _consumer.Subscribe(Partition.Topic);
        using CancellationTokenSource stop = new();

        List<int> handled = await HandleUntilAsync(
            3,
            async cancellation =>
            {
                if (duringRebalance)
                {
                    _consumer.EnforceRebalance();
                    // Until a poll revokes the partition, which waits for this handler.
                    await Task.Delay(1000, cancellation);
                }

                _consumer.Assign(_consumer.Assignment);
                // Until the next poll has ended the subscription, while the other records are queued.
                await Task.Delay(1000, cancellation);
            },
            stop,
            last: 9);

        Assert.Equal(Enumerable.Range(0, 10), handled.Distinct().Order());
    }

    [Fact]
    public async Task A_record_whose_handler_ends_the_subscription_is_committed()
    {
        await _consumer.DisposeAsync();
        _consumer = Consumer();
        _consumer.Subscribe(Partition.Topic);
        using CancellationTokenSource stop = new();
        Task handling = HandleUntilAsync(
            5,
            async cancellation =>
            {
                _consumer.Subscribe([]);
                // Until the next poll waits for this handler; otherwise the other records are handled, too.
                await Task.Delay(1000, cancellation);
            },
            stop);
        IReadOnlyDictionary<TopicPartition, CommittedOffset> committed;
        do
        {
            await Task.Delay(10, stop.Token);
            committed = await _consumer.CommittedAsync([Partition], stop.Token);
        }
        while (committed.Count == 0);

        await stop.CancelAsync();
        await handling;
        Assert.Equal(6, committed[Partition].Offset.Value);
    }

    /// <summary>What the application has assigned itself may belong to another member.</summary>
    [Fact]
    public async Task An_assignment_during_a_revocation_is_not_committed_with_it()
    {
        TopicPartition other = new("other", 0);
        await using (KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers }))
        {
            await producer.ProduceAsync(other.Topic, default, 0);
        }

        await _consumer.CommitAsync(
            new Dictionary<TopicPartition, CommittedOffset> { [other] = new CommittedOffset(new Offset(0)) });
        await _consumer.DisposeAsync();
        _consumer = Consumer();
        _consumer.Subscribe(Partition.Topic);
        using CancellationTokenSource stop = new();
        Task handling = HandleUntilAsync(
            5,
            async cancellation =>
            {
                _consumer.EnforceRebalance();
                // Until a poll revokes the partition, which waits for this handler.
                await Task.Delay(1000, cancellation);
                _consumer.Assign([other]);
                _consumer.Seek(other, new Offset(1));
            },
            stop);
        IReadOnlyDictionary<TopicPartition, CommittedOffset> committed;
        do
        {
            await Task.Delay(10, stop.Token);
            committed = await _consumer.CommittedAsync([Partition, other], stop.Token);
        }
        while (!committed.ContainsKey(Partition));

        await stop.CancelAsync();
        await handling;
        Assert.Equal((6, 0), (committed[Partition].Offset.Value, committed[other].Offset.Value));
    }

    [Fact]
    public async Task A_subscription_that_replaces_an_assignment_begins_where_the_group_is()
    {
        await _consumer.DisposeAsync();
        _consumer = Consumer(pollRecordsMax: 1);
        _consumer.Assign([Partition]);
        _consumer.Seek(Partition, new Offset(5));
        using CancellationTokenSource stop = new();
        await HandleUntilAsync(
            5,
            async cancellation =>
            {
                // Until no more records are polled while this one is handled.
                await UntilAsync(() => _consumer.Position(Partition)?.Value == 9, cancellation);
                _consumer.Subscribe([]);
                _consumer.Subscribe(Partition.Topic);
                await UntilAsync(
                    () => _consumer.Assignment.Count > 0 && _consumer.Position(Partition) is not null, cancellation);
                await stop.CancelAsync();
            },
            stop);
        Assert.Equal(0, await FirstAsync());
    }

    [Fact]
    public async Task A_record_whose_commit_fails_is_handled_again()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _consumer.ForEachAsync(
            async (record, _) => await _consumer.CommitAsync(record, new CancellationToken(canceled: true)),
            parallelism: 1));
        Assert.Equal(0, await FirstAsync());
    }

    [Fact]
    public async Task A_second_handling_is_refused_and_leaves_the_first_alone()
    {
        using CancellationTokenSource stop = new();
        await HandleUntilAsync(
            0,
            async cancellation =>
            {
                await Assert.ThrowsAsync<InvalidOperationException>(
                    () => _consumer.ForEachAsync(static (_, _) => default, parallelism: 1, cancellation));
                await _consumer.CommitAsync(cancellation);
                await stop.CancelAsync();
            },
            stop);
        Assert.Equal(0, (await _consumer.CommittedAsync([Partition]))[Partition].Offset.Value);
    }

    private static async Task UntilAsync(Func<bool> condition, CancellationToken cancellation)
    {
        while (!condition())
        {
            await Task.Delay(10, cancellation);
        }
    }

    private KafkaConsumer<Null, int> Consumer(int pollRecordsMax = 500) => new(new ConsumerOptions
    {
        AutoOffsetReset = AutoOffsetReset.Earliest,
        BootstrapServers = _kafka.BootstrapServers,
        GroupId = "g",
        AutoCommitInterval = TimeSpan.FromHours(1),
        PollRecordsMax = pollRecordsMax,
    });

    private void Seek(int? target)
    {
        if (target is { } offset)
        {
            _consumer.Seek(Partition, new Offset(offset));
        }
        else
        {
            _consumer.SeekToBeginning(Partition);
        }
    }

    private async Task<int> FirstAsync()
    {
        using CancellationTokenSource stop = new(Patience);
        int? first = null;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _consumer.ForEachAsync(
            async (record, _) =>
            {
                first ??= record.Value;
                await stop.CancelAsync();
            },
            parallelism: 1,
            stop.Token));
        return first!.Value;
    }

    /// <summary>Handles records; calls <paramref name="act"/> once, with the record of this value.</summary>
    private async Task<List<int>> HandleUntilAsync(
        int value, Func<CancellationToken, Task> act, CancellationTokenSource stop, int last = int.MaxValue)
    {
        stop.CancelAfter(Patience);
        List<int> handled = [];
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _consumer.ForEachAsync(
            async (record, cancellation) =>
            {
                handled.Add(record.Value);
                if (record.Value == value)
                {
                    await act(cancellation);
                }

                if (record.Value == last)
                {
                    await stop.CancelAsync();
                }
            },
            parallelism: 1,
            stop.Token));
        return handled;
    }
}
