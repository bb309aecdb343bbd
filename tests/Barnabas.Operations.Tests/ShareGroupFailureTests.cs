using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Operations.Tests;

/// <summary>A share group on three nodes in this process, of which one fails.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls IAsyncLifetime.DisposeAsync.")]
public sealed class ShareGroupFailureTests : IAsyncLifetime
{
    private const string Group = "workers";
    private const string Topic = "jobs";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("barnabas-share");
    private EmbeddedCluster _cluster = null!;
    private ClusterClient _client = null!;

    public async Task InitializeAsync()
    {
        _cluster = await EmbeddedCluster.StartAsync(new()
        {
            DataDirectory = _data.FullName,
            Properties = new Dictionary<string, string>
            {
                ["group.share.min.heartbeat.interval.ms"] = "100",
                ["group.share.heartbeat.interval.ms"] = "100",
                ["group.share.assignment.interval.ms"] = "0",
            },
        });
        _client = new(AdminOptions.From(_cluster.ClientProperties));
        await SetAsync("share.auto.offset.reset", "earliest");
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _data.Delete(recursive: true);
    }

    [Fact]
    public async Task The_group_goes_on_while_its_dead_letter_topic_is_offline_and_why_names_that_topic()
    {
        await SetAsync("errors.deadletterqueue.topic.name", "dlq.jobs");
        await _cluster.CreateTopicAsync(new NewTopic(Topic) { Assignment = [[1]] });
        await _cluster.CreateTopicAsync(new NewTopic("dlq.jobs")
        {
            Assignment = [[2]],
            Configs = new Dictionary<string, string> { ["errors.deadletterqueue.group.enable"] = "true" },
        });
        await using KafkaShareConsumer<Null, string> worker = Join();
        await ProduceAsync(1);
        await WorkAsync(worker, 1);

        await _cluster.Nodes[1].StopAsync();
        await ProduceAsync(3000);
        await WorkAsync(worker, 3000, rejected: 1);
        Assert.Equal((1, 1), await ProgressAsync());
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(120));
        Diagnoser diagnoser = new(_client) { Timeout = TimeSpan.FromSeconds(60) };
        Diagnosis why;
        do
        {
            // The first attempt may be made before the leader has learned that the broker is gone.
            why = await diagnoser.GroupAsync(Group, limit.Token);
        }
        while (why.Findings is not [{ Cause: "dlq.jobs-0 has no leader" }]);

        Assert.StartsWith("Its dead-letter topic dlq.jobs does not take 1 record", why.Findings[0].Summary);

        await _cluster.Nodes[1].StartAsync();
        while (await ProgressAsync() != (3001, 0))
        {
            await Task.Delay(100, limit.Token);
        }

        ClusterStatus status =
            await _client.ReadStatusAsync(new() { Timeout = TimeSpan.FromSeconds(60), WithOffsets = true });
        Assert.Equal(1, status.Partitions().Single(static partition => partition.Topic == "dlq.jobs").HighWatermark);
    }

    [Fact]
    public async Task The_group_follows_a_truncated_log_whose_leader_is_not_its_coordinator()
    {
        // A first topic, so that the coordinators are known.
        await _cluster.CreateTopicAsync("first");
        await ProduceAsync(1, "first");
        await using (KafkaShareConsumer<Null, string> first = Join("first"))
        {
            await WorkAsync(first, 1);
        }

        EmbeddedNode[] coordinators =
        [
            await _cluster.GetLeaderAsync("__consumer_offsets", 0),
            await _cluster.GetLeaderAsync("__share_group_state", 0),
        ];
        EmbeddedNode leader = _cluster.Nodes.Except(coordinators).First();
        await _cluster.CreateTopicAsync(new NewTopic(Topic) { Assignment = [[leader.Id]] });
        string segment = Directory.GetFiles(
            Directory.GetDirectories(_data.FullName, $"{Topic}-0", SearchOption.AllDirectories).Single(), "*.log")[0];
        await ProduceAsync(10);
        long flushed = new FileInfo(segment).Length;
        await ProduceAsync(90);
        await using (KafkaShareConsumer<Null, string> worker = Join())
        {
            await WorkAsync(worker, 100);
        }

        await leader.KillAsync();
        await using (FileStream file = new(segment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.SetLength(flushed);
        }

        await leader.StartAsync();
        await ProduceAsync(30);
        Assert.Equal((10, 30), await ProgressAsync());
        await using KafkaShareConsumer<Null, string> next = Join();
        Assert.Equal(Enumerable.Range(10, 30).Select(static offset => (long)offset), await WorkAsync(next, 30));
        Assert.Equal((40, 0), await ProgressAsync());
    }

    [Fact]
    public async Task A_leader_that_stays_keeps_its_locks_and_goes_on_in_the_next_epoch()
    {
        TopicPartition partition = new(Topic, 0);
        await _cluster.CreateTopicAsync(new NewTopic(Topic) { Assignment = [[1, 2, 3]] });
        await ProduceAsync(1);
        await using KafkaShareConsumer<Null, string> worker = Join();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(90));
        IReadOnlyList<SharedRecord<Null, string>> held = [];
        while (held.Count == 0)
        {
            held = await worker.PollAsync(TimeSpan.FromSeconds(1), limit.Token);
        }

        await _client.Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = [1, 2] });
        while ((await _client.Admin.ListShareGroupOffsetsAsync(Group))[0].LeaderEpoch == new LeaderEpoch(0))
        {
            await Task.Delay(100, limit.Token);
        }

        worker.Acknowledge(held[0], Acknowledgement.Accept);
        await worker.CommitAsync(limit.Token);
        Assert.Equal((1, 0), await ProgressAsync());
        await ProduceAsync(2);
        Assert.Equal([1, 2], await WorkAsync(worker, 2));
    }

    [Fact]
    public async Task Why_names_the_records_that_were_deleted_or_rejected_after_the_members_have_left()
    {
        await _cluster.CreateTopicAsync(new NewTopic(Topic) { Assignment = [[1]] });
        await ProduceAsync(1);
        await using (KafkaShareConsumer<Null, string> worker = Join())
        {
            await WorkAsync(worker, 1, rejected: 0);
        }

        await ProduceAsync(4);
        await _client.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, Offset> { [new(Topic, 0)] = new(4) });
        await using (KafkaShareConsumer<Null, string> worker = Join())
        {
            await WorkAsync(worker, 1);
        }

        Diagnoser diagnoser = new(_client) { Timeout = TimeSpan.FromSeconds(60) };
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(120));
        HealthFinding[] lost;
        do
        {
            // A broker that answers late is left out.
            lost = [.. (await diagnoser.GroupAsync(Group, limit.Token)).Findings
                .Where(static finding => finding.Code.StartsWith("group-records", StringComparison.Ordinal))];
        }
        while (lost.Length < 2);

        Assert.Equal(["group-records-deleted", "group-records-rejected"], lost.Select(static finding => finding.Code));
        Assert.StartsWith("It has dropped 1 record of partition jobs-0", lost[1].Summary);
    }

    [Fact]
    public async Task Why_names_the_records_that_were_skipped_and_the_dead_letters_that_were_given_up()
    {
        await SetAsync("errors.deadletterqueue.topic.name", "dlq.missing");
        await SetAsync("share.auto.offset.reset", "latest");
        // The leader applies this after the settings.
        await _cluster.CreateTopicAsync(new NewTopic(Topic) { Assignment = [[1]] });
        await ProduceAsync(3);
        await using KafkaShareConsumer<Null, string> worker = Join();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(120));
        do
        {
            Assert.Empty(await worker.PollAsync(TimeSpan.FromMilliseconds(200), limit.Token));
        }
        while (!await HasStartedAsync());

        HealthFinding skipped = await AwaitFindingAsync("group-records-skipped");
        Assert.StartsWith("It has skipped 3 records of partition jobs-0", skipped.Summary);
        await ProduceAsync(1);
        await WorkAsync(worker, 1, rejected: 3);
        await AwaitFindingAsync("group-dead-letters-waiting");
        await SetAsync("errors.deadletterqueue.topic.name", "");
        HealthFinding dropped = await AwaitFindingAsync("group-dead-letters-dropped");
        Assert.StartsWith("It has dropped 1 record of partition jobs-0", dropped.Summary);
        Assert.Equal((Severity.Info, Severity.Warning), (skipped.Severity, dropped.Severity));

        async Task<bool> HasStartedAsync() =>
            (await _client.Admin.ListGroupsAsync(cancellation: limit.Token)).Count > 0
            && await _client.Admin.ListShareGroupOffsetsAsync(Group, limit.Token) is [{ StartOffset.Value: 3 }];
    }

    /// <summary>Returns the offsets in order.</summary>
    private static async Task<SortedSet<long>> WorkAsync(
        KafkaShareConsumer<Null, string> worker, int count, long rejected = -1)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(90));
        SortedSet<long> done = [];
        while (done.Count < count)
        {
            foreach (SharedRecord<Null, string> job in await worker.PollAsync(TimeSpan.FromSeconds(1), limit.Token))
            {
                long offset = job.Record.Offset.Value;
                done.Add(offset);
                worker.Acknowledge(job, offset == rejected ? Acknowledgement.Reject : Acknowledgement.Accept);
            }

            await worker.CommitAsync(limit.Token);
        }

        return done;
    }

    private async Task<HealthFinding> AwaitFindingAsync(string code)
    {
        Diagnoser diagnoser = new(_client) { Timeout = TimeSpan.FromSeconds(60), Watch = TimeSpan.Zero };
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(120));
        while (true)
        {
            Diagnosis why = await diagnoser.GroupAsync(Group, limit.Token);
            if (why.Findings.FirstOrDefault(healthFinding => healthFinding.Code == code) is { } finding)
            {
                return finding;
            }

            await Task.Delay(100, limit.Token);
        }
    }

    private KafkaShareConsumer<Null, string> Join(string topic = Topic)
    {
        KafkaShareConsumer<Null, string> worker = new(new ShareConsumerOptions
        {
            BootstrapServers = _cluster.BootstrapServers,
            GroupId = Group,
            AcknowledgementMode = ShareAcknowledgementMode.Explicit,
        });
        worker.Subscribe(topic);
        return worker;
    }

    private async Task ProduceAsync(int count, string topic = Topic)
    {
        await using KafkaProducer producer = new(ProducerOptions.From(_cluster.ClientProperties));
        for (int sent = 1; sent <= count; sent++)
        {
            await producer.EnqueueAsync(new ProducerRecord(topic) { Value = "job"u8.ToArray() });
            if (sent % 50 == 0 || sent == count)
            {
                await producer.FlushAsync();
            }
        }
    }

    /// <summary>Waits until the coordinator and the leader both answer.</summary>
    private async Task<(long Start, long Lag)> ProgressAsync()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(90));
        while (true)
        {
            IReadOnlyList<ShareGroupOffset> all = await _client.Admin.ListShareGroupOffsetsAsync(Group, limit.Token);
            if (all.Single(static offset => offset.Partition.Topic == Topic) is { Error: ErrorCode.None } progress)
            {
                return (progress.StartOffset.Value, progress.Lag);
            }

            await Task.Delay(100, limit.Token);
        }
    }

    private async Task SetAsync(string key, string value) => (await _client.Admin.AlterConfigsAsync(
        new ConfigResource(ConfigResourceType.Group, Group), [new(key, ConfigOperation.Set, value)])).ThrowIfFailed();
}
