using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations.Tests;

/// <summary>Against complete nodes in this process.</summary>
public sealed class RealClusterTests
{
    private const string Topic = "orders";

    private static readonly StatusScope Patient = new() { Timeout = TimeSpan.FromSeconds(60), WithOffsets = true };
    private static readonly MoveOptions Slow = new() { BytesPerSecond = 100_000, DiskPercentMax = 100 };
    private static readonly MoveOptions Fast = Slow with { BytesPerSecond = 1_000_000_000 };

    [Fact]
    public async Task A_lost_broker_is_found_explained_and_drained()
    {
        await using EmbeddedCluster cluster = await StartAsync(records: 10);
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        ClusterStatus status = await UntilAsync(client, static all => Problems(all).Length == 0);
        Assert.All(status.Partitions(), static partition => Assert.Equal(
            [10, 10, 10],
                partition.Replicas.Select(static replica => replica.LogEndOffset).Append(partition.HighWatermark)));

        await cluster.Nodes[1].KillAsync();
        status = await UntilAsync(client, static all =>
            Problems(all) is ["voter-down", "broker-down", "partition-under-replicated"]);
        Assert.False(StopCheck.Check(status, 1).IsSafe);
        Diagnoser diagnoser = new(client) { Timeout = Patient.Timeout };
        Diagnosis why = null!;
        await UntilAsync(async () =>
            (why = await diagnoser.PartitionAsync(Topic, 1)).Findings is [{ Cause: "broker 2 is down" }]);
        Assert.Single(
            why.Events, static nodeEvent => nodeEvent.Text == "Broker 1 became the leader: broker 2 was fenced");
        Assert.Single(
            why.Events, static nodeEvent => nodeEvent.Text == "Broker 2 left the in-sync replicas: it was fenced");
        Assert.Contains(
            (await NodeReports.ReadAsync(client, await client.ReadStatusAsync(Patient), new(), default)).Values
                .SelectMany(static report => report.RecentEvents)
                .SelectMany(static recentEvent => recentEvent.Partitions),
            static changed => changed.FirstEpoch > 0 && changed.LastEpoch >= changed.FirstEpoch);

        MoveProgress end = await new MoveExecutor(client).ExecuteAsync(DrainPlanner.Plan(status, [2], Fast), _ => { });
        Assert.Equal(2, end.MovesDone);
        await UntilAsync(client, static all => Problems(all) is ["voter-down", "broker-down"] && !HasThrottles(all));
    }

    [Fact]
    public async Task An_interrupted_drain_leaves_only_the_throttles_of_the_operator()
    {
        await using EmbeddedCluster cluster = await StartAsync(records: 200);
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await SetAsync(client, new(ConfigResourceType.Topic, Topic), ThrottleKeys.LeaderReplicas, "0:1");
        await SetAsync(client, new(ConfigResourceType.Broker, "1"), ThrottleKeys.FollowerRate, "12345");
        ClusterStatus status = await UntilAsync(client, static all =>
            all.Topics[0].ThrottledLeaders.Count > 0 && all.Brokers[0].Throttles.Count > 0);

        using CancellationTokenSource interrupt = new();
        MoveExecutor executor = new(client);
        Task run = executor.ExecuteAsync(DrainPlanner.Plan(status, [2], Slow), _ => { }, interrupt.Token);
        status =
            await UntilAsync(client, static all => all.Partitions().Any(static partition => partition.IsReassigning)
            && OwnThrottles.HasAny(all.Topics[0]) && all.Brokers[2].Throttles.Count == 2);

        // Another process would take it over.
        Assert.True(DrainPlanner.Plan(status, [2], Fast).Moves[0].IsResumed);
        await interrupt.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal((1, 0), (executor.Cleanup!.Cancelled, executor.Cleanup.Problems.Count));
        await UntilAsync(client, static all =>
            all is { Topics: [{ ThrottledLeaders: ["0:1"], ThrottledFollowers: [] }] }
            && all.Brokers.SelectMany(static broker => broker.Throttles).ToArray() is [{ BytesPerSecond: 12345 }]
            && all.Partitions()
                .All(static partition => !partition.IsReassigning && partition.FindReplica(2) is not null));
    }

    [Fact]
    [Trait("Suite", "Faults")]
    public async Task A_hanging_node_and_a_lost_majority_are_findings_and_not_timeouts()
    {
        await using EmbeddedCluster cluster = await StartAsync(records: 1);
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await cluster.Nodes[0].PauseAsync();
        await UntilAsync(client, static all => all.Brokers[0].Failure?.Contains("no answer") == true, new());
        await cluster.Nodes[1].KillAsync();
        ClusterStatus status = await UntilAsync(
            client, static all => all.ControllerProblem?.Contains("no answer from 1@") == true, new());
        Assert.Equal("no-controller", ClusterHealth.Check(status).Findings[0].Code);
        Assert.Equal(2, status.Partitions().Count());
    }

    [Fact]
    public async Task A_stuck_consumer_is_traced_to_the_open_transaction()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1 });
        await cluster.CreateTopicAsync(Topic);
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties) with
        {
            TransactionalId = "payments",
            TransactionTimeout = TimeSpan.FromMinutes(10),
        });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.ProduceAsync(new ProducerRecord(Topic) { Value = new byte[1] });
        await client.Admin.AlterGroupOffsetsAsync(
            "billing", new Dictionary<TopicPartition, CommittedOffset> { [new(Topic, 0)] = new(new Offset(0)) });

        Diagnoser diagnoser = new(client) { Timeout = Patient.Timeout };
        TransactionStatus open = Assert.Single((await diagnoser.GroupAsync("billing")).Transactions);
        Assert.Equal(("payments", 0, false), (open.TransactionalId, open.FirstOffset, open.IsHanging));
        await producer.CommitTransactionAsync();
        await UntilAsync(client, static all => all.Topics[^1].Partitions[0].HighWatermark == 2);
        await UntilAsync(async () => (await diagnoser.TopicAsync(Topic)).Findings.Count == 0);
        await Assert.ThrowsAsync<OperationException>(() => diagnoser.GroupAsync("nobody"));
        await Assert.ThrowsAsync<OperationException>(() => diagnoser.PartitionAsync(Topic, 1));
    }

    [Fact]
    public async Task Markers_and_aborted_records_are_not_taken_for_unread_records()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1 });
        await cluster.CreateTopicAsync(Topic);
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await using KafkaProducer producer =
            new(ProducerOptions.From(cluster.ClientProperties) with { TransactionalId = "payments" });
        await producer.InitTransactionsAsync();

        await TransactAsync(commits: true);
        Assert.Null(await WhyAsync(position: 1, end: 2));
        await TransactAsync(commits: false);
        await TransactAsync(commits: false);
        Assert.Equal("group-aborted-records", await WhyAsync(position: 1, end: 6));
        await TransactAsync(commits: true);
        Assert.Equal("group-empty", await WhyAsync(position: 1, end: 8));
        await using KafkaProducer plain = new(ProducerOptions.From(cluster.ClientProperties));
        await plain.ProduceAsync(new ProducerRecord(Topic) { Value = new byte[1] });
        Assert.Equal("group-empty", await WhyAsync(position: 8, end: 9));

        async Task TransactAsync(bool commits)
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(new ProducerRecord(Topic) { Value = new byte[200_000] });
            await (commits ? producer.CommitTransactionAsync() : producer.AbortTransactionAsync());
        }

        async Task<string?> WhyAsync(long position, long end)
        {
            await client.Admin.AlterGroupOffsetsAsync(
                "g", new Dictionary<TopicPartition, CommittedOffset> { [new(Topic, 0)] = new(new Offset(position)) });
            await UntilAsync(client, status => status.Topics[^1].Partitions[0].HighWatermark == end);
            Diagnosis why = await new Diagnoser(client) { Timeout = Patient.Timeout }.GroupAsync("g");
            return why.Findings.SingleOrDefault()?.Code;
        }
    }

    [Fact]
    public async Task An_internal_topic_for_which_there_are_too_few_brokers_is_named()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new()
        {
            Nodes = 1,
            Properties = new Dictionary<string, string> { ["offsets.topic.replication.factor"] = "3" },
        });
        await using ClusterClient client = new(AdminOptions.From(cluster.ClientProperties));
        await using KafkaConsumer member = new(ConsumerOptions.From(cluster.ClientProperties) with { GroupId = "g" });
        member.Subscribe([Topic]);
        ClusterStatus status = null!;
        await UntilAsync(async () =>
        {
            await member.PollAsync(TimeSpan.FromMilliseconds(10));
            return Problems(status = await client.ReadStatusAsync(Patient)) is ["internal-topic-missing"];
        });
        HealthFinding why = Assert.Single(GroupDiagnosis.WithoutCoordinator("g", status)!.Findings);
        Assert.StartsWith("offsets.topic.replication.factor is 3", why.Cause);
    }

    [Fact]
    public async Task Events_are_shown_only_as_far_as_the_ACLs_allow()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new()
        {
            Nodes = 2,
            IsSecure = true,
            Properties = new Dictionary<string, string> { ["group.initial.rebalance.delay.ms"] = "0" },
        });
        await using ClusterClient admin = new(AdminOptions.From(cluster.ClientProperties));
        foreach (string name in (string[])["open", "private"])
        {
            await cluster.CreateTopicAsync(new NewTopic(name) { Assignment = [[1]] });
            await admin.Admin.AlterPartitionReassignmentsAsync(
                new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new(name, 0)] = [2] });
        }

        await using KafkaConsumer member =
            new(ConsumerOptions.From(cluster.ClientProperties) with { GroupId = "team" });
        member.Subscribe(["open"]);
        ClusterStatus status = await admin.ReadStatusAsync(Patient);
        await UntilAsync(async () =>
        {
            await member.PollAsync(TimeSpan.FromMilliseconds(10));
            return await SubjectsAsync(admin) is ["", "open-0", "private-0", "team"];
        });

        await using ClusterClient eve = await NewUserAsync(cluster, admin);
        await AllowAsync(admin, AclResourceType.Topic, "open");
        await UntilAsync(eve, static all => all.Topics.Count == 1 && all.Gaps.Count > 0);
        Assert.Empty(await SubjectsAsync(eve));
        await UntilAsync(eve, static all => ClusterHealth.Check(all) is { IsComplete: false } health
            && health.Findings.All(
                static finding => finding.Code != "not-checked" || finding.Severity == Severity.Info));
        await AllowAsync(admin, AclResourceType.Cluster, "kafka-cluster");
        await UntilAsync(eve, static all => all.Brokers.All(static broker => broker.Started is not null));
        Assert.Equal(["", "open-0"], await SubjectsAsync(eve));

        async Task<string[]> SubjectsAsync(ClusterClient client) =>
        [
            .. (await client.ReadEventsAsync(status)).SelectMany(static nodeEvent => nodeEvent.Subject.Split(", "))
                .Distinct().Order(),
        ];
    }

    [Fact]
    public async Task Reasons_are_shown_only_as_far_as_the_ACLs_allow()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new()
        {
            Nodes = 1,
            IsSecure = true,
            Properties = new Dictionary<string, string>
            {
                ["group.share.min.heartbeat.interval.ms"] = "100",
                ["group.share.heartbeat.interval.ms"] = "100",
            },
        });
        await using ClusterClient admin = new(AdminOptions.From(cluster.ClientProperties));
        await SetAsync(admin, new(ConfigResourceType.Group, "team"), "share.auto.offset.reset", "earliest");
        await SetAsync(admin, new(ConfigResourceType.Group, "team"), "errors.deadletterqueue.topic.name", "dlq.x");
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties));
        foreach (string name in (string[])["open", "private"])
        {
            await cluster.CreateTopicAsync(name);
            await producer.ProduceAsync(new ProducerRecord(name) { Value = "job"u8.ToArray() });
        }

        await using KafkaShareConsumer<Null, string> worker =
            new(new ShareConsumerOptions(AdminOptions.From(cluster.ClientProperties))
            {
                GroupId = "team",
                AcknowledgementMode = ShareAcknowledgementMode.Explicit,
            });
        worker.Subscribe(["open", "private"]);
        ClusterStatus status = await admin.ReadStatusAsync(Patient);
        await UntilAsync(async () =>
        {
            (await worker.PollAsync(TimeSpan.FromMilliseconds(100))).ToList()
                .ForEach(job => worker.Acknowledge(job, Acknowledgement.Reject));
            return await ReasonsAsync(admin) is [{ Detail: not null }, { Detail: not null }];
        });

        await using ClusterClient eve = await NewUserAsync(cluster, admin);
        await AllowAsync(admin, AclResourceType.Topic, "open");
        await UntilAsync(eve, static all => all.Topics.Count == 1);
        Assert.Empty(await ReasonsAsync(eve));
        await AllowAsync(admin, AclResourceType.Group, "team");
        await UntilAsync(async () => await ReasonsAsync(eve) is [{ Topic: "open", OtherTopic: null, Detail: null }]);
        await AllowAsync(admin, AclResourceType.Cluster, "kafka-cluster");
        await UntilAsync(eve, static all => all.Brokers[0].Started is not null);
        ReportedReason reason = Assert.Single(await ReasonsAsync(eve));
        Assert.DoesNotContain("dlq.x", $"{reason.Text} {reason.Detail} {reason.OtherTopic}");
        await AllowAsync(admin, AclResourceType.Topic, "dlq.x");
        await UntilAsync(async () => await ReasonsAsync(eve) is [{ OtherTopic: "dlq.x", Detail: not null }]);

        async Task<IReadOnlyList<ReportedReason>> ReasonsAsync(ClusterClient client)
        {
            IReadOnlyDictionary<int, DescribeClusterResponse> reports = null!;
            await UntilAsync(async () =>
                (reports = await NodeReports.ReadAsync(client, status, new() { EventsOfGroup = "team" }, default))
                    .GetValueOrDefault(1) is { ReportsReasons: true, ReasonsAreIncomplete: false });
            return [.. NodeReports.Reasons(reports)
                .Where(static reportedReason => reportedReason.Code != GroupReasonCodes.StateWaiting)];
        }
    }

    [Fact]
    public async Task Logs_are_measured_only_as_far_as_the_ACLs_allow()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1, IsSecure = true });
        await using ClusterClient admin = new(AdminOptions.From(cluster.ClientProperties));
        await cluster.CreateTopicAsync("open");
        await cluster.CreateTopicAsync("private");
        BrokerInfo broker = NodeReports.Responding(await admin.ReadStatusAsync(Patient)).Single();
        await using ClusterClient eve = await NewUserAsync(cluster, admin);
        await AllowAsync(admin, AclResourceType.Topic, "open");
        await UntilAsync(eve, static all => all.Topics.Count == 1);

        Assert.Equal(["open", "private"], await MeasuredAsync(admin, to: 10));
        Assert.Equal(["open"], await MeasuredAsync(eve, to: 0));
        Assert.Empty(await MeasuredAsync(eve, to: 10));

        async Task<IEnumerable<string>> MeasuredAsync(ClusterClient client, long to)
        {
            using Deadline deadline = new(TimeSpan.FromMinutes(2), client.Time, default);
            DescribeClusterRequest request = new()
            {
                LogTimeoutMs = 30_000,
                MeasureLogs = [new() { Topic = "open", To = to }, new() { Topic = "private", To = to }],
            };
            return (await client.Nodes.SendAsync<DescribeClusterResponse>(broker, request, deadline))
                .Response!.MeasuredLogs.Select(static log => log.Topic);
        }
    }

    private static async Task<ClusterClient> NewUserAsync(EmbeddedCluster cluster, ClusterClient admin)
    {
        (await admin.Admin.SetPasswordAsync(new("eve", ScramMechanism.Sha512, 4096), "secret")).ThrowIfFailed();
        return new(AdminOptions.From(new Dictionary<string, string>(cluster.ClientProperties)
        {
            ["sasl.mechanism"] = "SCRAM-SHA-512",
            ["sasl.username"] = "eve",
            ["sasl.password"] = "secret",
        }));
    }

    private static async Task AllowAsync(ClusterClient admin, AclResourceType type, string name) =>
        await admin.Admin.CreateAclsAsync([new(type, name, "User:eve", AclOperation.Describe)]);

    /// <summary>Three nodes, and two partitions on the first two of them.</summary>
    private static async Task<EmbeddedCluster> StartAsync(int records)
    {
        EmbeddedCluster cluster = await EmbeddedCluster.StartAsync();
        await cluster.CreateTopicAsync(new NewTopic(Topic)
        {
            Assignment = [[1, 2], [2, 1]],
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "1" },
        });
        await using KafkaProducer producer = new(ProducerOptions.From(cluster.ClientProperties));
        byte[] value = new byte[100_000];
        Random.Shared.NextBytes(value);
        for (int record = 0; record < 2 * records; record++)
        {
            await producer.ProduceAsync(new ProducerRecord(Topic) { Partition = record % 2, Value = value });
        }

        return cluster;
    }

    /// <summary>Without the disks, which are as full as this machine's.</summary>
    private static string[] Problems(ClusterStatus status) =>
    [
        .. ClusterHealth.Check(status).Findings.Where(static finding => finding.Severity > Severity.Info)
            .Select(static finding => finding.Code).Where(static code => code != "disk-full"),
    ];

    private static bool HasThrottles(ClusterStatus status) =>
        status.Brokers.Any(static broker => broker.Throttles.Count > 0)
        || status.Topics.Any(static topic => topic.ThrottledLeaders.Count + topic.ThrottledFollowers.Count > 0);

    private static async Task SetAsync(ClusterClient client, ConfigResource resource, string key, string value) =>
        (await client.Admin.AlterConfigsAsync(resource, [new(key, ConfigOperation.Set, value)])).ThrowIfFailed();

    private static async Task<ClusterStatus> UntilAsync(
        ClusterClient client, Func<ClusterStatus, bool> isReached, StatusScope? scope = null)
    {
        ClusterStatus? status = null;
        await UntilAsync(
            async () =>
            {
                try
                {
                    return isReached(status = await client.ReadStatusAsync(scope ?? Patient));
                }
                catch (KafkaException)
                {
                    return false;
                }
            },
            () => System.Text.Json.JsonSerializer.Serialize(status!, OperationsJson.Default.ClusterStatus));
        return status!;
    }

    private static async Task UntilAsync(Func<Task<bool>> isReached, Func<string>? describe = null)
    {
        long end = Environment.TickCount64 + 90_000;
        while (!await isReached())
        {
            if (Environment.TickCount64 > end)
            {
                Assert.Fail($"Not reached. {describe?.Invoke()}");
            }

            await Task.Delay(100);
        }
    }
}
