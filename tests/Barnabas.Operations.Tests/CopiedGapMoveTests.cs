using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations.Tests;

/// <summary>Complete nodes, of which one has copied a gap and does not report it.</summary>
public sealed class CopiedGapMoveTests : IDisposable
{
    private static readonly StatusScope Scope = new() { Topics = ["t"], Timeout = TimeSpan.FromSeconds(60) };
    private static readonly MoveOptions Fast = new() { BytesPerSecond = 1_000_000_000, DiskPercentMax = 100 };
    private static readonly TopicPartition Id = new("t", 0);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("barnabas-gap-");

    public void Dispose() => _data.Delete(recursive: true);

    [Theory]
    [InlineData("delete", 30, true)]
    [InlineData("compact", 1000, true)]
    [InlineData("compact", 30, false)]
    public async Task A_drain_keeps_a_replica_with_records_that_no_other_has(string policy, int keys, bool isKept)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, policy);
        ClusterStatus status = await CopyGapAsync(cluster, client, keys);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(isKept ? 0 : 2, end.MovesDone);
        Assert.All(end.Failed, static move => Assert.StartsWith("broker 2 has records that", move.Reason));
        if (isKept)
        {
            Assert.All(end.Failed, static move => Assert.Contains("compaction may have removed them", move.Reason));
            Assert.Contains("that broker 3 lacks", Assert.Single(await HandOverAsync(client, status)).Reason);
        }
    }

    [Fact]
    public async Task A_drain_keeps_a_replica_whose_records_an_open_transaction_hides()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "compact");
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties) with
        {
            TransactionalId = "open",
            TransactionTimeout = TimeSpan.FromMinutes(15),
        });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.ProduceAsync(new ProducerRecord("t") { Key = new byte[1], Value = new byte[1] });
        ClusterStatus status = await CopyGapAsync(cluster, client, 1);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(0, end.MovesDone);
        Assert.All(end.Failed, static move => Assert.Contains("an open transaction", move.Reason));
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compact")]
    public async Task A_drain_finds_a_gap_of_one_record(string policy)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, policy);

        // The second segment has only offset 1.
        await ProduceAsync(cluster, 0, 3, 600_000);
        await ProduceAsync(cluster, 3, 640, 10);
        ClusterStatus status = await CopyGapAsync(cluster, client);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(0, end.MovesDone);
        Assert.All(end.Failed, static move => Assert.StartsWith("broker 2 has records that", move.Reason));
    }

    [Fact]
    public async Task A_drain_keeps_a_replica_whose_successor_has_lost_a_file_while_it_runs()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "delete");
        await ProduceAsync(cluster, 0, 3, 600_000);
        ClusterStatus status = await AssignAsync(client, 2, 1);
        DeleteSegment();

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(0, end.MovesDone);
        Assert.All(end.Failed, static move => Assert.StartsWith("segment files are missing on broker 1", move.Reason));
    }

    [Theory]
    [InlineData("delete", "retention.ms", "-1", true)]
    [InlineData("delete", "retention.bytes", "9000000", true)]
    [InlineData("compact", "retention.ms", "1", true)]
    [InlineData("delete", "retention.ms", "1", false)]
    [InlineData("delete", "retention.bytes", "700000", false)]
    public async Task A_drain_keeps_the_oldest_records_unless_they_have_expired(
        string policy, string key, string value, bool isKept)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, policy);
        await ProduceAsync(cluster, 0, 3, 600_000);
        await AssignAsync(client, 2, 1);
        await client.Admin.AlterConfigsAsync(
            new ConfigResource(ConfigResourceType.Topic, "t"), [new(key, ConfigOperation.Set, value)]);

        // With a later start offset, the broker cannot tell the loss from retention.
        await cluster.Nodes[0].StopAsync();
        await File.WriteAllTextAsync($"{_data.FullName}/node-1/log-start-offset-checkpoint", "0\n1\nt 0 1\n");
        await cluster.Nodes[0].StartAsync();
        ClusterStatus status = null!;
        await AwaitAsync(async () => (status = await client.ReadStatusAsync(Scope)) is { Gaps: [] }
            && status.Partitions().Single().Replicas.All(static r => r is { IsInSync: true, Bytes: not null }));

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(isKept ? 0 : 2, end.MovesDone);
        Assert.All(end.Failed, static move => Assert.Contains("that broker 1 lacks, such as offset 0", move.Reason));
    }

    [Fact]
    public async Task A_broker_that_was_drained_while_it_was_cut_off_sets_its_log_aside()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "delete");
        await CopyGapAsync(cluster, client, 1);
        await AssignAsync(client, 3, 2);
        cluster.Nodes[1].Disconnect();
        ClusterStatus status = null!;
        await AwaitAsync(async () => (status = await client.ReadStatusAsync()) is { Controller: 1 or 3, Gaps: [] }
            && status.FindBroker(2)!.State == BrokerState.Down);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });
        Assert.Empty(end.Failed);
        cluster.Nodes[1].Reconnect();

        string home = $"{_data.FullName}/node-2";
        await AwaitAsync(() => Task.FromResult(!Directory.Exists($"{home}/t-0")));
        string kept = Assert.Single(Directory.GetDirectories(home, "t-0.*-stray"));
        Assert.True(Directory.GetFiles(kept, "*.log").Sum(static file => new FileInfo(file).Length) > 6_000_000);
    }

    /// <summary>The gap of the copy stands in for compaction, which the other replica has not done.</summary>
    [Theory]
    [InlineData(30, false)]
    [InlineData(1000, true)]
    public async Task A_drain_allows_for_what_compaction_may_have_removed_earlier(int keys, bool isKept)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "compact");
        ClusterStatus status = await CopyGapAsync(cluster, client, keys);
        await EndCompactionAsync(client);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });

        Assert.Equal(isKept ? 0 : 2, end.MovesDone);
    }

    [Theory]
    [InlineData(30, null)]
    [InlineData(45, 15L)]
    public async Task A_comparison_takes_several_passes_for_more_keys_than_it_can_hold(int keys, long? offset)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "compact");
        ClusterStatus status = await CopyGapAsync(cluster, client, keys);

        ReplicaComparison comparison = new(
            new ReplicaReader(client.Nodes, status, Id, Fast.BytesPerSecond, client.Time, default),
            new ReplicaPair(status.Partitions().Single(), 2, [3]),
            new RemovalVerdict.Read([3], long.MaxValue, long.MaxValue))
        {
            HolesMax = 1,
            KeysMax = 2,
        };

        Assert.Equal(offset, await comparison.FindAsync());
    }

    /// <summary>The gap has the tombstones of the keys 10 to 19. Ten values precede them, and twenty follow.</summary>
    [Theory]
    [InlineData(10, 20, 10L)]
    [InlineData(0, 20, null)]
    [InlineData(10, 0, null)]
    public async Task A_missing_tombstone_counts_if_its_key_would_return(int keyBefore, int keyAfter, long? offset)
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "compact");
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties));
        for (int record = 0; record < 40; record++)
        {
            byte[] key = new byte[100_000];
            key[0] = (byte)(record < 10 ? keyBefore + record : record < 20 ? record : keyAfter + record - 20);
            await producer.ProduceAsync(record is >= 10 and < 20
                ? new ProducerRecord("t") { Key = key }
                : new ProducerRecord("t") { Key = key, Value = new byte[1] });
        }

        Assert.Equal(offset, await CompareAsync(client, await CopyGapAsync(cluster, client), long.MaxValue));
    }

    [Fact]
    public async Task Missing_records_without_a_key_count_only_when_the_compaction_has_ended()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "delete");
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties));
        for (int record = 0; record < 20; record++)
        {
            await producer.ProduceAsync(new ProducerRecord("t") { Value = new byte[100_000] });
        }

        await ProduceAsync(cluster, 0, 15, 100_000);
        ClusterStatus status = await CopyGapAsync(cluster, client);

        Assert.Null(await CompareAsync(client, status, long.MaxValue));
        Assert.Equal(10, await CompareAsync(client, status, 35));
    }

    [Fact]
    public async Task Records_that_expire_during_a_comparison_are_not_missing()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        await using ClusterClient client = new(options);
        await CreateTopicAsync(cluster, "compact,delete");
        ClusterStatus status = await CopyGapAsync(cluster, client, 30);
        int fetches = 0;
        await using ClusterClient watched = new(options, new WatchedLink(new NodeLink(options), (node, response, _) =>
            node == 2 && response == typeof(FetchResponse) && ++fetches == 2
                ? client.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, Offset> { [Id] = new(35) })
                : Task.CompletedTask));

        Assert.Null(await CompareAsync(watched, status, long.MaxValue));
        Assert.True(fetches >= 2);
    }

    [Fact]
    public async Task A_drain_tells_that_it_compares_and_reads_on_connections_that_a_quota_may_delay()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        await using ClusterClient client = new(options);
        await CreateTopicAsync(cluster, "compact");
        await CopyGapAsync(cluster, client, 30);
        ConcurrentBag<(Type Response, ConnectionPurpose Purpose)> sent = [];
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ClusterClient watched = new(options, new WatchedLink(new NodeLink(options), (_, response, use) =>
        {
            sent.Add((response, use));
            return response == typeof(FetchResponse) ? told.Task.WaitAsync(Scope.Timeout) : Task.CompletedTask;
        }));

        // Such a client cannot mark a broker as drained.
        MovePlan plan = DrainPlanner.Plan(await watched.ReadStatusAsync(Scope), [2], Fast) with { Drained = [] };
        MoveProgress end = await new MoveExecutor(watched).ExecuteAsync(plan, progress =>
        {
            if (progress.WaitingFor == "replicas are read and compared before one of them is removed")
            {
                told.TrySetResult();
            }
        });

        Assert.Equal(2, end.MovesDone);
        ConnectionPurpose ofFetches = sent.First(static request => request.Response == typeof(FetchResponse)).Purpose;
        Assert.DoesNotContain((typeof(DescribeClusterResponse), ofFetches), sent);
    }

    [Fact]
    public async Task A_broker_that_returns_before_its_move_starts_is_compared()
    {
        await using EmbeddedCluster cluster =
            await EmbeddedCluster.StartAsync(new() { DataDirectory = _data.FullName });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await CreateTopicAsync(cluster, "delete");
        await CopyGapAsync(cluster, client, 1);
        ClusterStatus status = await AssignAsync(client, 3, 2);
        PartitionStatus partition = status.Partitions().Single();
        partition = partition with { Replicas = [partition.Replicas[0], new ReplicaStatus(2, IsInSync: false)] };
        ClusterStatus earlier = status with
        {
            Brokers = [.. status.Brokers.Select(static b => b.Id == 2 ? b with { State = BrokerState.Down } : b)],
            Topics = [status.Topics[0] with { Partitions = [partition] }],
        };
        MovePlan plan = DrainPlanner.Plan(status, [2], Fast);
        MoveSchedule schedule = new(plan);
        await using RemovalChecks checks = new(client, plan);

        Assert.Single(await checks.FilterAsync([.. plan.Moves], earlier, schedule, Scope.Timeout));
        Assert.Empty(await checks.FilterAsync([.. plan.Moves], status, schedule, Scope.Timeout));
        Assert.StartsWith("broker 2 has records that", Assert.Single(schedule.Progress(default).Failed).Reason);
    }

    private static Task<long?> CompareAsync(ClusterClient client, ClusterStatus status, long compactedTo) =>
        new ReplicaComparison(
            new ReplicaReader(client.Nodes, status, Id, Fast.BytesPerSecond, client.Time, default),
            new ReplicaPair(status.Partitions().Single(), 2, [3]),
            new RemovalVerdict.Read([3], long.MaxValue, compactedTo)).FindAsync();

    private async Task EndCompactionAsync(ClusterClient client)
    {
        await client.Changes.AlterConfigsAsync(
            new()
            {
                [new ConfigResource(ConfigResourceType.Topic, "t")] =
                    [new ConfigAlteration("cleanup.policy", ConfigOperation.Set, "delete")],
            },
            default);
        await AwaitAsync(() => Task.FromResult(HasMark(2) && HasMark(3)));
    }

    private bool HasMark(int node) =>
        Directory.GetFiles($"{_data.FullName}/node-{node}/t-0", "*.compacted").Length > 0;

    private static async Task AwaitAsync(Func<Task<bool>> condition)
    {
        for (long end = Environment.TickCount64 + 120_000; !await condition(); await Task.Delay(100))
        {
            Assert.True(Environment.TickCount64 < end, "the condition was not met");
        }
    }

    /// <summary>Each record has its own key and batch.</summary>
    private static async Task ProduceAsync(EmbeddedCluster cluster, int first, int count, int bytes)
    {
        await using KafkaProducer producer =
            new(ProducerOptions.From(cluster.ClientProperties) with { Linger = TimeSpan.Zero });
        for (int record = first; record < first + count; record++)
        {
            await producer.ProduceAsync(
                new ProducerRecord("t") { Key = BitConverter.GetBytes(record), Value = new byte[bytes] });
        }
    }

    private void DeleteSegment() =>
        File.Delete(Directory.GetFiles($"{_data.FullName}/node-1/t-0", "*.log").Order().ElementAt(1));

    /// <summary>Executes the balancer's change of leader, in a cluster where broker 2 leads too many.</summary>
    private static async Task<IReadOnlyList<BlockedMove>> HandOverAsync(ClusterClient client, ClusterStatus status)
    {
        PartitionStatus real = status.Partitions().Single();
        ModelCluster model = new(Clusters.Of(3, Enumerable.Range(0, 9).Select(n => real with { Partition = n })));
        model.Settings = model.Settings with { Drained = [1] };
        MovePlan round = model.UntilRound();
        MovePlan plan = round with { Moves = [round.Moves.Single(static move => move.Id == Id)] };
        return (await new MoveExecutor(client).ExecuteAsync(plan, _ => { })).Failed;
    }

    private static Task CreateTopicAsync(EmbeddedCluster cluster, string policy) =>
        cluster.CreateTopicAsync(new NewTopic("t")
        {
            Assignment = [[1, 2]],
            Configs = new Dictionary<string, string>
            {
                ["cleanup.policy"] = policy,
                ["min.compaction.lag.ms"] = "86400000",
                ["min.insync.replicas"] = "1",
                ["segment.bytes"] = "1048576",
            },
        });

    /// <summary>Afterwards broker 2 leads with all records, and broker 3 lacks a segment.</summary>
    private async Task<ClusterStatus> CopyGapAsync(EmbeddedCluster cluster, ClusterClient client, int keys)
    {
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties));
        for (int record = 0; record < 60; record++)
        {
            await producer.ProduceAsync(
                new ProducerRecord("t") { Key = BitConverter.GetBytes(record % keys), Value = new byte[100_000] });
        }

        return await CopyGapAsync(cluster, client);
    }

    private async Task<ClusterStatus> CopyGapAsync(EmbeddedCluster cluster, ClusterClient client)
    {
        await cluster.Nodes[0].StopAsync();
        DeleteSegment();
        await cluster.Nodes[0].StartAsync();
        await AssignAsync(client, 1, 2);
        await AssignAsync(client, 3, 2);
        ClusterStatus status = await AssignAsync(client, 2, 3);
        Assert.DoesNotContain(status.Partitions().Single().Replicas, static replica => replica.HasGap);
        return status;
    }

    /// <summary>Waits until the first replica leads, and all are in sync.</summary>
    private static async Task<ClusterStatus> AssignAsync(ClusterClient client, params int[] replicas)
    {
        await client.Changes.ReassignAsync(new() { [Id] = replicas }, default);
        for (long end = Environment.TickCount64 + 120_000; ; await Task.Delay(100))
        {
            ClusterStatus status = await client.ReadStatusAsync(Scope);
            if (status.Partitions().Single() is { IsReassigning: false } partition
                && partition.Replicas.Where(static r => r is { IsInSync: true, Bytes: > 0 })
                    .Select(static replica => replica.Broker).SequenceEqual(replicas))
            {
                if (partition.Leader == replicas[0])
                {
                    return status;
                }

                await client.Changes.ElectPreferredAsync([Id], default);
            }

            Assert.True(Environment.TickCount64 < end, $"not on {string.Join(',', replicas)}");
        }
    }

    /// <param name="beforeSend">Gets the node, the type of the response and the connection of each request.</param>
    private sealed class WatchedLink(INodeLink link, Func<int, Type, ConnectionPurpose, Task> beforeSend) : INodeLink
    {
        public async Task<T> SendAsync<T>(
            BrokerInfo node,
            Func<BrokerVersions, IApiMessage> request,
            ConnectionPurpose purpose,
            CancellationToken cancellation)
            where T : class, IMessage<T>, new()
        {
            await beforeSend(node.Id, typeof(T), purpose);
            return await link.SendAsync<T>(node, request, purpose, cancellation);
        }

        public PortState PortAt(BrokerAddress address) => link.PortAt(address);

        public ValueTask DisposeAsync() => link.DisposeAsync();
    }
}
