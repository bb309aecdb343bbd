using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>
/// Handlers that commit their records while others run. Without keys, records with even and odd offsets are handled in
/// parallel.
/// </summary>
public sealed class CommitDuringHandlingTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TopicPartition Partition = new("t", 0);

    private EmbeddedBroker _kafka = null!;

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, 2).Select(
            async value => await producer.ProduceAsync(Partition.Topic, default, value)));
    }

    public async Task DisposeAsync() => await _kafka.DisposeAsync();

    [Fact]
    public async Task A_commit_does_not_pass_an_earlier_record_that_is_being_handled()
    {
        await using KafkaConsumer<Null, int> consumer = Consumer();
        consumer.Subscribe(Partition.Topic);
        TaskCompletionSource secondCommitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        List<long> committed = [];
        using CancellationTokenSource stop = new(Patience);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => consumer.ForEachAsync(
            async (record, cancellation) =>
            {
                if (record.Offset.Value == 0)
                {
                    await secondCommitted.Task.WaitAsync(cancellation);
                }

                await consumer.CommitAsync(record, cancellation);
                committed.Add((await consumer.CommittedAsync([Partition], cancellation))[Partition].Offset.Value);
                if (record.Offset.Value == 0)
                {
                    await stop.CancelAsync();
                }

                secondCommitted.TrySetResult();
            },
            parallelism: 2,
            stop.Token));

        // The commit of the first record includes the second, which was only waiting for it.
        Assert.Equal([0, 2], committed);
    }

    [Fact]
    public async Task After_a_loss_of_the_partition_its_records_cannot_be_committed()
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = _kafka.BootstrapServers });
        await using KafkaConsumer<Null, int> consumer = Consumer();
        MemberAgain again = new();
        consumer.Subscribe([Partition.Topic], again);
        KafkaException? refusal = null;
        using CancellationTokenSource stop = new(Patience);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => consumer.ForEachAsync(
            async (record, cancellation) =>
            {
                if (record.Offset.Value == 0)
                {
                    await Task.Delay(Patience, cancellation);
                }

                await admin.RemoveMembersFromGroupAsync(
                    "g", (await admin.DescribeGroupAsync("g", cancellation)).Members, cancellation);
                await again.Assigned.WaitAsync(cancellation);
                refusal = await Assert.ThrowsAsync<KafkaException>(() => consumer.CommitAsync(record, cancellation));
                await stop.CancelAsync();
            },
            parallelism: 2,
            stop.Token));
        Assert.Equal(ErrorCode.IllegalGeneration, refusal?.ErrorCode);
        Assert.Empty(await consumer.CommittedAsync([Partition]));
    }

    private KafkaConsumer<Null, int> Consumer() => new(new ConsumerOptions
    {
        BootstrapServers = _kafka.BootstrapServers,
        GroupId = "g",
        EnableAutoCommit = false,
        AutoOffsetReset = AutoOffsetReset.Earliest,
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),
    });

    /// <summary>Holds up the poll in which the consumer is assigned partitions for the second time.</summary>
    private sealed class MemberAgain : IRebalanceListener
    {
        private readonly TaskCompletionSource _assigned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _assignments;

        public Task Assigned => _assigned.Task;

        public async ValueTask OnAssignedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
        {
            if (++_assignments == 2)
            {
                _assigned.SetResult();
                await Task.Delay(Patience, cancellation);
            }
        }

        public ValueTask OnRevokedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;

        public ValueTask OnLostAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;
    }
}
