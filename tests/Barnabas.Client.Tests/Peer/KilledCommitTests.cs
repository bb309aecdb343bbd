using System.Diagnostics;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>
/// Kills a broker that has just confirmed commits, whose markers it may not have written yet. Each producer lives on
/// and aborts its next transaction, which must not take the committed one with it.
/// </summary>
[Trait("Category", "Peer")]
[Trait("Suite", "Faults")]
public sealed class KilledCommitTests : IAsyncLifetime
{
    private const int Producers = 8;
    private const int Rounds = 3;

    private readonly PeerBroker _broker = new();
    private int _commits;
    private volatile bool _isKilled;

    public Task InitializeAsync() => _broker.InitializeAsync();

    public Task DisposeAsync() => _broker.DisposeAsync();

    [PeerFact(NeedsLastingCommits = true)]
    public async Task Confirmed_commits_outlive_the_broker()
    {
        for (int round = 1; round <= Rounds; round++)
        {
            string topic = $"round-{round}";
            await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = _broker.Address });
            (await admin.CreateTopicsAsync([new NewTopic(topic) { Partitions = Producers }]))[0].ThrowIfFailed();
            (_commits, _isKilled) = (0, false);
            Task<int>[] producers =
                [.. Enumerable.Range(0, Producers).Select(partition => CommitUntilKilledAsync(topic, partition))];
            while (Volatile.Read(ref _commits) < 20 * Producers)
            {
                Assert.All(producers, static producer => Assert.False(producer.IsCompleted, $"{producer.Exception}"));
                await Task.Delay(10);
            }

            // The broker is dead when this call returns.
            Task restarting = _broker.RestartAsync();
            _isKilled = true;
            await restarting;
            int[] committed = await Task.WhenAll(producers);
            await CheckAsync(topic, committed);
        }
    }

    /// <summary>Returns the number of committed transactions, each of which has one record with its number.</summary>
    private async Task<int> CommitUntilKilledAsync(string topic, int partition)
    {
        await using KafkaProducer<Null, int> producer = new(new ProducerOptions
        {
            BootstrapServers = _broker.Address,
            TransactionalId = $"{topic}-{partition}",
            Linger = TimeSpan.Zero,
            // On a busy machine it takes the broker a while to come back.
            BlockMax = TimeSpan.FromMinutes(3),
            TransactionTimeout = TimeSpan.FromMinutes(3),
        });
        await producer.InitTransactionsAsync();
        for (int number = 0; ; number++)
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(
                new ProducerRecord<Null, int>(topic, default, number) { Partition = partition });
            if (_isKilled)
            {
                await producer.AbortTransactionAsync();
                return number;
            }

            await producer.CommitTransactionAsync();
            Interlocked.Increment(ref _commits);
        }
    }

    private async Task CheckAsync(string topic, int[] committed)
    {
        await using KafkaConsumer<Null, int> consumer = new(new ConsumerOptions
        {
            BootstrapServers = _broker.Address,
            IsolationLevel = IsolationLevel.ReadCommitted,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Assign(Enumerable.Range(0, Producers).Select(partition => new TopicPartition(topic, partition)));
        HashSet<(int Partition, int Number)> missing =
            [.. committed.SelectMany((count, partition) => Enumerable.Range(0, count).Select(i => (partition, i)))];
        for (long began = Stopwatch.GetTimestamp();
            missing.Count > 0 && Stopwatch.GetElapsedTime(began) < TimeSpan.FromSeconds(20);)
        {
            foreach (ConsumeResult<Null, int> record in await consumer.PollAsync(TimeSpan.FromMilliseconds(500)))
            {
                Assert.True(missing.Remove((record.Partition.Partition, record.Value)), $"{record} was not committed.");
            }
        }

        Assert.True(
            missing.Count == 0,
            $"{topic}: of {string.Join(' ', committed)} committed transactions, these are missing: "
            + string.Join(' ', missing));
    }
}
