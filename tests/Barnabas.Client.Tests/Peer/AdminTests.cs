using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>The administrative calls beyond topics and configs.</summary>
[Trait("Category", "Peer")]
[Collection(PeerCollection.Name)]
public sealed class AdminTests(PeerBroker broker)
{
    private readonly string _topic = $"admin-{Guid.NewGuid():N}";

    [PeerFact(Since = "3.3")]
    public async Task Records_are_deleted_and_directories_tell_what_is_left()
    {
        await using KafkaAdmin admin = await NewAdminAsync();
        await ProduceAsync(10);
        TopicPartition partition = new(_topic, 0);
        DeletedRecords deleted = Assert.Single(await admin.DeleteRecordsAsync(
            new Dictionary<TopicPartition, Offset> { [partition] = new Offset(4) }));
        Assert.Equal((new Offset(4), ErrorCode.None), (deleted.LogStartOffset, deleted.Error));
        DeletedRecords refused = Assert.Single(await admin.DeleteRecordsAsync(
            new Dictionary<TopicPartition, Offset> { [partition] = new Offset(400) }));
        Assert.Equal(ErrorCode.OffsetOutOfRange, refused.Error);

        LogDirDescription directory = Assert.Single(await admin.DescribeLogDirsAsync());
        Assert.Contains(directory.Replicas, replica => replica.Partition == partition && replica.Bytes > 0);
        Assert.True(directory.UsableBytes > 0);
        PartitionResult moved = Assert.Single(await admin.AlterReplicaLogDirsAsync(
            1, new Dictionary<TopicPartition, string> { [partition] = "/nowhere" }));
        Assert.Equal(ErrorCode.LogDirNotFound, moved.Error);
    }

    [PeerFact(Since = "4.0")]
    public async Task Fenced_brokers_are_described()
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.Address });
        ClusterDescription cluster = await admin.DescribeClusterWithFencedAsync();
        BrokerInfo only = Assert.Single(cluster.Brokers);
        Assert.Equal((1, false, broker.Address), (only.Id, only.IsFenced, $"{only.Address}"));
    }

    [PeerFact(Since = "2.4")]
    public async Task Elections_and_reassignments_return_a_result_per_partition()
    {
        await using KafkaAdmin admin = await NewAdminAsync();
        TopicPartition partition = new(_topic, 0);
        PartitionResult elected = Assert.Single(await admin.ElectLeadersAsync(ElectionType.Preferred, [partition]));
        Assert.Equal(ErrorCode.ElectionNotNeeded, elected.Error);
        Assert.Empty(await admin.ListPartitionReassignmentsAsync());
        Dictionary<TopicPartition, IReadOnlyList<int>?> elsewhere = new() { [partition] = [99] };
        PartitionResult refused = Assert.Single(await admin.AlterPartitionReassignmentsAsync(elsewhere));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, refused.Error);
    }

    [PeerTheory(Since = "3.8")]
    [GroupProtocols]
    public async Task A_group_and_its_progress_can_be_seen_and_changed(GroupProtocol protocol)
    {
        string type = $"{protocol}".ToLowerInvariant();
        await using KafkaAdmin admin = await NewAdminAsync();
        await ProduceAsync(5);
        string group = $"{_topic}-{type}";
        TopicPartition partition = new(_topic, 0);
        await using (KafkaConsumer consumer = new(new ConsumerOptions
        {
            BootstrapServers = broker.Address,
            GroupId = group,
            GroupProtocol = protocol,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        }))
        {
            consumer.Subscribe(_topic);
            while ((await consumer.PollAsync(TimeSpan.FromSeconds(10))).Count == 0)
            {
                // Still joining.
            }

            await consumer.CommitAsync();
            GroupDescription description = await admin.DescribeGroupAsync(group);
            Assert.Equal((type, "Stable"), (description.Type, description.State));
            Assert.Equal([partition], Assert.Single(description.Members).Assignment);
            Assert.Contains(await admin.ListGroupsAsync([type], ["Stable"]), listed => listed.GroupId == group);
            AdminResult busy = Assert.Single(await admin.DeleteGroupsAsync([group]));
            Assert.Equal(ErrorCode.NonEmptyGroup, busy.Error);
        }

        GroupOffsetListing progress = Assert.Single(await admin.ListGroupOffsetsAsync(group));
        Assert.Equal((partition, new Offset(5)), (progress.Partition, progress.Committed.Offset));
        PartitionResult altered = Assert.Single(await admin.AlterGroupOffsetsAsync(
            group, new Dictionary<TopicPartition, CommittedOffset> { [partition] = new(new Offset(2)) }));
        altered.ThrowIfFailed();
        Assert.Equal(new Offset(2), Assert.Single(await admin.ListGroupOffsetsAsync(group)).Committed.Offset);
        Assert.Single(await admin.DeleteGroupOffsetsAsync(group, [partition])).ThrowIfFailed();
        Assert.Empty(await admin.ListGroupOffsetsAsync(group));
        Assert.Equal("Dead", (await admin.DescribeGroupAsync($"{group}-unknown")).State);
    }

    [PeerFact(Since = "3.0")]
    public async Task A_transaction_can_be_found_and_its_producer_fenced()
    {
        await using KafkaAdmin admin = await NewAdminAsync();
        await using KafkaProducer<int, int> producer = new(new ProducerOptions
        {
            BootstrapServers = broker.Address,
            TransactionalId = _topic,
        });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.ProduceAsync(_topic, 1, 1);

        Assert.Contains(await admin.ListTransactionsAsync(new TransactionFilter { States = ["Ongoing"] }),
            listed => listed.TransactionalId == _topic);
        TransactionDescription description = await admin.DescribeTransactionAsync(_topic);
        Assert.Equal([new TopicPartition(_topic, 0)], description.Partitions);
        ProducerDescription open = Assert.Single(await admin.DescribeProducersAsync([new TopicPartition(_topic, 0)]));
        Assert.Equal((description.ProducerId, Offset.Zero), (open.ProducerId, open.TransactionStartOffset));

        await admin.FenceProducerAsync(_topic);
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());
        Assert.True(error.IsFatal, error.Message);
    }

    [PeerFact(Since = "3.3")]
    public async Task Features_and_the_quorum_are_described()
    {
        await using KafkaAdmin admin = await NewAdminAsync();
        IReadOnlyList<FeatureDescription> features = await admin.DescribeFeaturesAsync();
        Assert.Contains(features, feature => feature is { Name: "metadata.version", Level: > 0 });
        await Assert.ThrowsAsync<KafkaException>(() => admin.UpdateFeaturesAsync(
            new Dictionary<string, short> { ["metadata.version"] = short.MaxValue }, validateOnly: true));
        QuorumDescription quorum = await admin.DescribeMetadataQuorumAsync();
        Assert.Equal((1, 1), (quorum.LeaderId, Assert.Single(quorum.Voters).NodeId));
        Assert.True(quorum.HighWatermark > Offset.Zero);
        await Assert.ThrowsAsync<KafkaException>(() => admin.UnregisterBrokerAsync(77));
    }

    [PeerFact(Since = "4.1", Lacking = "SCRAM credentials")]
    [Trait("Suite", "Interop")]
    public async Task Passwords_limits_and_configs_are_kept()
    {
        await using KafkaAdmin admin = await NewAdminAsync();
        (await admin.SetPasswordAsync(new ScramCredential(_topic, ScramMechanism.Sha512), "secret")).ThrowIfFailed();
        // What the controller has decided reaches brokers a little later.
        await UntilAsync(async () => (await admin.DescribeUserScramCredentialsAsync())
            .Contains(new ScramCredential(_topic, ScramMechanism.Sha512)));
        (await admin.DeletePasswordAsync(_topic, ScramMechanism.Sha512)).ThrowIfFailed();

        Dictionary<string, string?> entity = new() { ["user"] = _topic };
        (await admin.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { ["producer_byte_rate"] = 1e6 })).ThrowIfFailed();
        await UntilAsync(async () => (await admin.DescribeClientQuotasAsync(entity))
            .Any(quota => quota.Limits["producer_byte_rate"] == 1e6));
        (await admin.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { ["producer_byte_rate"] = null })).ThrowIfFailed();
        await UntilAsync(async () => (await admin.DescribeClientQuotasAsync(entity)).Count == 0);

        Assert.Contains(
            new ConfigResource(ConfigResourceType.Topic, _topic), await admin.ListConfigResourcesAsync());
        KafkaException noAuthorizer = await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeAclsAsync());
        Assert.Equal(ErrorCode.SecurityDisabled, noAuthorizer.ErrorCode);
    }

    private static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(20));
        while (!await isSo())
        {
            await Task.Delay(50, limit.Token);
        }
    }

    private async Task<KafkaAdmin> NewAdminAsync()
    {
        KafkaAdmin admin = new(new AdminOptions
        {
            BootstrapServers = broker.Address,
            CallTimeout = TimeSpan.FromSeconds(30),
        });
        Assert.Single(await admin.CreateTopicsAsync([new NewTopic(_topic) { Partitions = 1 }])).ThrowIfFailed();
        return admin;
    }

    private async Task ProduceAsync(int count)
    {
        await using KafkaProducer<int, int> producer = new(new ProducerOptions { BootstrapServers = broker.Address });
        for (int i = 0; i < count; i++)
        {
            await producer.EnqueueAsync(_topic, i, i);
        }
    }
}
