using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;

using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Storage;
using Barnabas.Streams;

namespace Barnabas.Upgrade.Tests;

/// <summary>
/// What the releases have stored opens whole. All tests are in one class, because they use the same addresses.
/// </summary>
public sealed class SampleTests
{
    private static readonly string[] Releases =
    [
        .. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Samples"))
            .Select(static path => Path.GetFileName(path).Split('.')[0])
            .Order(StringComparer.Ordinal),
    ];

    public static TheoryData<string, string, bool> Endings()
    {
        TheoryData<string, string, bool> all = [];
        foreach (string release in Releases)
        {
            all.Add(release, "stopped", true);
            all.Add(release, "killed", false);
            all.Add(release, "killed", true);
        }

        return all;
    }

    [Fact]
    public void Each_release_has_a_sample() =>
        Assert.Equal(["bb739c8b", "c9eb1aad", "f6de913b", "f6de913b-zookeeper"], Releases);

    [Theory]
    [MemberData(nameof(Endings))]
    public async Task Everything_is_there_and_work_continues(string release, string ending, bool isRebooted)
    {
        await using SampleCluster cluster = new(release, ending, isRebooted);
        AssertNoDamage(cluster);
        await cluster.StartAsync();
        await using (KafkaAdmin admin = new(new AdminOptions(cluster.Client)))
        {
            await AssertTopicsAsync(cluster.Sample, admin);
            await AssertRecordsAsync(cluster, admin);
            await AssertConfigsAsync(cluster.Sample, admin);
            await AssertCoordinatorsAsync(cluster.Sample, admin);
            await AssertSecurityAsync(cluster.Sample, admin);
            await AssertWritableAsync(cluster, admin);
        }

        Assert.Empty(cluster.Problems);
        await cluster.StopAsync();
        AssertNoDamage(cluster);
    }

    [Theory]
    [InlineData("c9eb1aad", true)]
    [InlineData("c9eb1aad", false)]
    [InlineData("f6de913b", true)]
    public async Task A_streams_application_continues_from_its_stores_or_its_changelogs(string release, bool hasStores)
    {
        await using SampleCluster cluster = new(release, "stopped", isRebooted: true);
        if (!hasStores)
        {
            Directory.Delete(cluster.StateDirectory, recursive: true);
        }

        await cluster.StartAsync();
        await using KafkaProducer<string, string> producer = new(new ProducerOptions(cluster.Client));
        await producer.ProduceAsync(
            new ProducerRecord<string, string>("clicks", "tea", "click") { TimestampMs = cluster.Sample.ClickMs });
        ConcurrentDictionary<string, long> restoredFrom = [];
        using CancellationTokenSource stop = new();
        Task running = SampleApplication.Create(
            cluster.Servers,
            cluster.StateDirectory,
            cluster.Sample.GroupTypes.ContainsKey("shop") ? StreamsGroupProtocol.Streams : StreamsGroupProtocol.Classic,
            progress => restoredFrom.TryAdd(progress.Store, progress.StartOffset),
            // By the real clock the stores are too old to be used.
            cluster.Time).RunAsync(stop.Token);

        // The fourth click, at the price of its time, which is not the latest one.
        string[] expected = ["price tea 70", "session tea 4", "total tea 4", "window tea 4"];
        Sample.Partition before = cluster.Sample.Partitions.Single(static partition => partition.Topic == "results");
        List<ConsumeResult> results = [];
        await UntilAsync(async () =>
        {
            results = await ReadAsync(cluster, before, IsolationLevel.ReadCommitted);
            results.RemoveAll(result => result.Offset.Value < before.End || result.Value is null);
            return running.IsCompleted || results.Count >= expected.Length;
        });
        await stop.CancelAsync();
        await running;

        Assert.Equal(expected, results
            .Select(static result => $"{Encoding.UTF8.GetString(result.Key!.Value.Span)} "
                + $"{BinaryPrimitives.ReadInt64BigEndian(result.Value!.Value.Span)}")
            .Order(StringComparer.Ordinal));
        Assert.Equal(hasStores ? 0 : 4, restoredFrom.Count(static store => store.Value == 0));
        Assert.Empty(cluster.Problems);
    }

    private static void AssertNoDamage(SampleCluster cluster)
    {
        foreach (string directory in cluster.DataDirectories)
        {
            LogDirectoryInspection fsck = new(new LinuxDisk(), directory);
            List<Finding> findings = [.. fsck.Run().SelectMany(static report => report.Findings), .. fsck.Findings];
            Assert.DoesNotContain(findings, static found => found.Kind != FindingKind.Note);
        }
    }

    private static async Task AssertTopicsAsync(Sample sample, KafkaAdmin admin)
    {
        IReadOnlyList<TopicDescription> topics = [];
        await UntilAsync(async () => (topics = await admin.ListTopicsAsync())
            .SelectMany(static topic => topic.Partitions)
            .All(static partition =>
                partition.Leader >= 0 && partition.InSyncReplicas.Count == partition.Replicas.Count));
        Assert.Equal(
            sample.Partitions.Select(
                static partition => $"{partition.Topic}-{partition.Index} {string.Join(',', partition.Replicas)}"),
            topics.Where(static topic => !topic.IsInternal)
                .SelectMany(static topic => topic.Partitions.Select(
                    partition => $"{topic.Name}-{partition.Index} {string.Join(',', partition.Replicas)}"))
                .Order(StringComparer.Ordinal));
    }

    private static async Task AssertRecordsAsync(SampleCluster cluster, KafkaAdmin admin)
    {
        foreach (Sample.Partition partition in cluster.Sample.Partitions)
        {
            // A new leader learns its high watermark from its followers.
            await UntilAsync(async () => await OffsetAsync(admin, partition, OffsetSpec.Latest) >= partition.End);
            Assert.Equal(partition.End, await OffsetAsync(admin, partition, OffsetSpec.Latest));
            Assert.Equal(partition.Start, await OffsetAsync(admin, partition, OffsetSpec.Earliest));
            Assert.Equal(partition.All, await LinesAsync(cluster, partition, IsolationLevel.ReadUncommitted));
            Assert.Equal(partition.Committed, await LinesAsync(cluster, partition, IsolationLevel.ReadCommitted));
        }

        // One idempotent producer for each codec has written eight records.
        IReadOnlyList<ProducerDescription> producers = await admin.DescribeProducersAsync([new("orders", 0)]);
        Assert.Equal([7, 7, 7, 7, 7], producers.Select(static producer => producer.LastSequence));
    }

    private static async Task AssertConfigsAsync(Sample sample, KafkaAdmin admin)
    {
        foreach ((string topic, Dictionary<string, string> configs) in sample.Configs)
        {
            IReadOnlyList<ConfigEntry> found =
                await admin.DescribeConfigsAsync(new ConfigResource(ConfigResourceType.Topic, topic));
            Assert.Equal(configs, found.Where(static entry => entry.Source == ConfigSource.DynamicTopic)
                .ToDictionary(static entry => entry.Name, static entry => entry.Value!));
        }

        IReadOnlyList<ConfigEntry> broker =
            await admin.DescribeConfigsAsync(new ConfigResource(ConfigResourceType.Broker, "1"));
        Assert.Equal("2", broker.Single(static entry => entry.Name == "log.cleaner.threads").Value);
        IReadOnlyList<ClientQuota> quotas = await admin.DescribeClientQuotasAsync();
        Assert.Equal(sample.Quotas, quotas.SelectMany(static quota => quota.Limits).ToDictionary());
    }

    private static async Task AssertCoordinatorsAsync(Sample sample, KafkaAdmin admin)
    {
        foreach ((string group, Dictionary<string, long> offsets) in sample.Offsets)
        {
            Assert.Equal(offsets, (await admin.ListGroupOffsetsAsync(group))
                .ToDictionary(
                    static listing => $"{listing.Partition}", static listing => listing.Committed.Offset.Value));
        }

        IEnumerable<string> groups = sample.Offsets.Keys;
        if (sample.ShareStartOffset is { } start)
        {
            groups = groups.Append("workers");
            await UntilAsync(async () => (await admin.ListShareGroupOffsetsAsync("workers"))[0].Error == default);
            Assert.Equal(start, Assert.Single(await admin.ListShareGroupOffsetsAsync("workers")).StartOffset.Value);
        }

        Assert.Equal(
            groups.ToDictionary(static id => id, id => sample.GroupTypes.GetValueOrDefault(id, "classic")),
            (await admin.ListGroupsAsync()).ToDictionary(
                static group => group.GroupId, static group => group.Type.ToLowerInvariant()));
        foreach ((string id, string state) in sample.Transactions)
        {
            Assert.Equal(state, (await admin.DescribeTransactionAsync(id)).State);
        }
    }

    /// <summary>The ACLs are listed and enforced, and each user can log in.</summary>
    private static async Task AssertSecurityAsync(Sample sample, KafkaAdmin admin)
    {
        foreach ((string user, string password) in sample.Users)
        {
            await using KafkaAdmin loggedIn = new(new AdminOptions
            {
                BootstrapServers = sample.Nodes[0]["listeners"].Split("SASL_PLAINTEXT://")[1].Split(',')[0],
                Sasl = SaslCredentials.ScramSha256(user, password),
            });
            IReadOnlyList<TopicDescription> visible = await loggedIn.ListTopicsAsync();
            Assert.Equal(user == "alice", visible.Any(static topic => topic.Name == "empty"));
        }

        IReadOnlyList<AclBinding> acls = sample.Acls is [] ? [] : await admin.DescribeAclsAsync();
        Assert.Equal(sample.Acls, acls
            .Select(static acl =>
                $"{acl.Permission} {acl.Principal} {acl.Operation} {acl.PatternType} {acl.ResourceName}")
            .Order(StringComparer.Ordinal));
    }

    /// <summary>The open transaction can be aborted, and all logs continue at their ends.</summary>
    private static async Task AssertWritableAsync(SampleCluster cluster, KafkaAdmin admin)
    {
        bool hasOpen = cluster.Sample.Transactions.ContainsKey("open");
        if (hasOpen)
        {
            await admin.FenceProducerAsync("open");
        }

        await using KafkaProducer producer = new(new ProducerOptions(cluster.Client));
        foreach (Sample.Partition partition in cluster.Sample.Partitions)
        {
            RecordMetadata written = await producer.ProduceAsync(new ProducerRecord(partition.Topic)
            {
                Partition = partition.Index,
                Key = "new"u8.ToArray(),
                TimestampMs = cluster.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            });
            if (partition.Topic != "payments")
            {
                Assert.Equal(partition.End, written.Offset.Value);
                continue;
            }

            // After the marker.
            Assert.Equal(partition.End + 1, written.Offset.Value);
            string[] committed = await LinesAsync(cluster, partition, IsolationLevel.ReadCommitted);
            Assert.Equal(partition.Committed, committed[..^1]);
        }
    }

    private static async Task<long> OffsetAsync(
        KafkaAdmin admin, Sample.Partition partition, OffsetSpec spec, IsolationLevel isolation = default)
    {
        TopicPartition id = new(partition.Topic, partition.Index);
        Dictionary<TopicPartition, OffsetSpec> wanted = new() { [id] = spec };
        return (await admin.ListOffsetsAsync(wanted, isolation))[id].Offset!.Value.Value;
    }

    private static async Task<string[]> LinesAsync(
        SampleCluster cluster, Sample.Partition partition, IsolationLevel isolation)
    {
        return [.. (await ReadAsync(cluster, partition, isolation)).Select(static result =>
            $"{result.Offset} {result.TimestampMs} {Hex(result.Key)} {Hex(result.Value)} "
            + string.Join(',', result.Headers.Select(static header => $"{header.Key}={Hex(header.Value)}")))];

        static string Hex(ReadOnlyMemory<byte>? bytes) =>
            bytes is { } some ? Convert.ToHexStringLower(some.Span) : "null";
    }

    private static async Task<List<ConsumeResult>> ReadAsync(
        SampleCluster cluster, Sample.Partition partition, IsolationLevel isolation)
    {
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        long end = await OffsetAsync(admin, partition, OffsetSpec.Latest, isolation);
        await using KafkaConsumer consumer = new(new ConsumerOptions(cluster.Client)
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = isolation,
        });
        TopicPartition id = new(partition.Topic, partition.Index);
        consumer.Assign([id]);
        List<ConsumeResult> records = [];
        await UntilAsync(async () =>
        {
            records.AddRange(await consumer.PollAsync(TimeSpan.FromMilliseconds(20)));
            return consumer.Position(id)?.Value >= end;
        });
        return records;
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(SampleCluster.Timeout);
        while (!await condition())
        {
            await Task.Delay(20, timeout.Token);
        }
    }
}
