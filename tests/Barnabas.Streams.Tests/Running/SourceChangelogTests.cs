using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>Tables that are restored from the topic that they read.</summary>
public sealed class SourceChangelogTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("streams-source");
    private EmbeddedBroker _kafka = null!;
    private TestTopics _topics = null!;

    private ClientOptions Client => new() { BootstrapServers = _kafka.BootstrapServers };

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        _topics = new TestTopics(Client);
        await _topics.CreateAsync(1, "towns");
    }

    public async Task DisposeAsync()
    {
        await _kafka.DisposeAsync();
        _folder.Delete(true);
    }

    /// <summary>A row that the task has not processed yet must not be there when it does.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task They_are_restored_up_to_the_committed_offset(bool onDisk)
    {
        await _topics.WriteAsync("towns", [("ann", "Rome", 1L), ("bob", "Rome", 1L)]);
        await using (StreamsApplication first = Start("one", onDisk))
        {
            await UntilAsync([first], ("Rome", 2));
        }

        await _topics.WriteAsync("towns", [("ann", "Oslo", 2L)]);
        await using StreamsApplication second = Start("one", onDisk);
        await UntilAsync([second], ("Rome", 1), ("Oslo", 1));

        await using KafkaAdmin admin = new(new AdminOptions(Client));
        Assert.Equal(
            ["application-residents-changelog", "application-residents-repartition", "towns"],
            (await admin.ListTopicsAsync()).Select(static topic => topic.Name)
                .Where(static name => !name.StartsWith("__", StringComparison.Ordinal)).Order());
    }

    /// <summary>
    /// The first instance may stop during a rebalance, which refuses its last commit. Only transactions then keep the
    /// counts exact.
    /// </summary>
    [Fact]
    public async Task Standby_tasks_follow_them_and_take_over()
    {
        await _topics.WriteAsync("towns", [("ann", "Rome", 1L), ("bob", "Rome", 1L)]);
        await using StreamsApplication first = Start("one", onDisk: true, ProcessingGuarantee.ExactlyOnce);
        await UntilAsync([first], ("Rome", 2));
        await using StreamsApplication second = Start("two", onDisk: true, ProcessingGuarantee.ExactlyOnce);
        using (CancellationTokenSource limit = new(Patience))
        {
            StoreQuery rows = new("people") { WithStandbys = true };
            while (!(await second.Streams.QueryAsync<IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>>, bool>(
                rows, static store => store.TryGet("ann", out _))).Values.Contains(true))
            {
                await Task.Delay(20, limit.Token);
            }
        }

        await _topics.WriteAsync("towns", [("ann", "Oslo", 2L)]);
        await UntilAsync([first, second], ("Rome", 1), ("Oslo", 1));
        await first.DisposeAsync();
        await _topics.WriteAsync("towns", [("bob", "Oslo", 3L)]);
        await UntilAsync([second], ("Rome", 0), ("Oslo", 2));
    }

    /// <summary>Waits until one of the applications has these rows.</summary>
    private static async Task UntilAsync(StreamsApplication[] applications, params (string Town, long Count)[] expected)
    {
        using CancellationTokenSource limit = new(Patience);
        for (int i = 0; !await HasAsync(applications[i % applications.Length], expected); i++)
        {
            await Task.Delay(20, limit.Token);
        }
    }

    private static async Task<bool> HasAsync(StreamsApplication application, (string Town, long Count)[] expected)
    {
        Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
        return (await application.Streams.QueryAsync<IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>>, bool>(
            "residents", store => expected.All(row =>
                store.TryGet(row.Town, out ValueAndTimestamp<long> count) && count.Value == row.Count)))
            .Values.Contains(true);
    }

    private StreamsApplication Start(
        string instance, bool onDisk, ProcessingGuarantee guarantee = ProcessingGuarantee.AtLeastOnce)
    {
        StreamsBuilder builder = new();
        builder.Table<string, string>("towns", null, "people").GroupBy(static (person, town) => (town, person))
            .Count("residents");
        return new StreamsApplication(
            builder.Build(TopologyOptimizations.ReuseSourceTopics), new StreamsOptions("application", Client)
            {
                Guarantee = guarantee,
                StandbyReplicas = 1,
                CommitInterval = TimeSpan.FromMilliseconds(100),
                StoreEngine = onDisk ? new RocksDbEngine() : null,
                StateDirectory = Path.Combine(_folder.FullName, instance),
                // A member tries to leave for one heartbeat interval. After that the group waits for its session.
                Consumer = static consumer => consumer with
                {
                    HeartbeatInterval = TimeSpan.FromMilliseconds(200),
                    SessionTimeout = TimeSpan.FromSeconds(10),
                },
            });
    }
}
