using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Registry.Tests;

public class ClusterTests
{
    private const string Listener = "barnabas.schema.registry.listener=localhost:8081";

    private const string FirstSegment = "/data/_schemas-0/00000000000000000000.log";

    private readonly SimulatedWorld _world = new(1);

    [Fact]
    public void Only_a_write_creates_the_topic()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        Assert.Equal("[]", nodes[0].Call("GET /subjects").Text());
        Assert.Equal(422, nodes[0].Call("POST /subjects/a/versions", Body("?")).Status);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(-1, nodes[0].Leader);
        Assert.Equal("1", nodes[0].Register("a", 1).Field("id"));
        Assert.All(nodes, static node => Assert.Equal("['a']", node.Call("GET /subjects").Text()));
    }

    [Fact]
    public void A_replaced_leader_does_not_deny_a_schema_and_still_serves_known_ids()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        nodes[0].Register("a", 1);
        (SimulatedRegistry old, SimulatedRegistry other) = (nodes[nodes[0].Leader - 1], nodes[nodes[0].Leader % 3]);
        _world.RunFor(TimeSpan.FromSeconds(2));
        nodes.Except([old]).ToList().ForEach(node => _world.Links.Cut(old.Machine, node.Machine));

        Assert.Equal("2", other.Register("a", 2).Field("id"));
        Assert.Equal("50002", old.Call("GET /schemas/ids/2").Field("error_code"));
        Assert.Equal(Numbered(1), old.Call("GET /schemas/ids/1").Field("schema"));
    }

    [Fact]
    public void A_deleted_id_stays_used_after_compaction_expiry_and_a_power_failure()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(
            _world, 3, "producer.id.expiration.ms=20000\nproducer.id.expiration.check.interval.ms=1000");
        Assert.Equal("1", nodes[0].Register("a", 1).Field("id"));
        nodes[1].Call("DELETE /subjects/a");
        Assert.Equal("[1]", nodes[2].Call("DELETE /subjects/a?permanent=true").Text());
        foreach (string subject in new[] { "x", "y" })
        {
            _world.RunFor(TimeSpan.FromSeconds(30));
            Assert.Equal(200, nodes[0].Call($"PUT /config/{subject}", "{'compatibility':'FULL'}").Status);
        }

        Array.ForEach(nodes, static node => node.Machine.Stop(SimulatedEnd.PowerLoss));
        SimulatedRegistry.Revive(nodes);
        Assert.Equal("FULL", nodes[1].Call("GET /config/y").Field("compatibilityLevel"));
        Assert.Equal("2", nodes[1].Register("a", 2).Field("id"));
    }

    [Fact]
    public void Ids_that_an_import_has_reserved_are_not_given_out()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        Assert.Equal(400, nodes[0].Call("PUT /mode/a?maxId=99", "{'mode':'READWRITE'}").Status);
        Assert.Equal(200, nodes[0].Call("PUT /mode?maxId=5", "{'mode':'READWRITE'}").Status);
        Assert.Equal(200, nodes[1].Call("PUT /mode?maxId=7", "{'mode':'READWRITE'}").Status);
        Assert.Equal(200, nodes[1].Call("PUT /mode?maxId=3", "{'mode':'READWRITE'}").Status);
        Assert.Equal("8", nodes[2].Register("a", 1).Field("id"));
    }

    [Fact]
    public void Changes_wait_until_another_registry_has_stopped()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3, "group.initial.rebalance.delay.ms=0");
        nodes[0].Register("a", 1);
        FindCoordinatorRequest find = new() { CoordinatorKeys = ["schema-registry"] };
        nodes[0].Send<FindCoordinatorResponse>(find);
        _world.RunFor(TimeSpan.FromSeconds(3));
        SimulatedRegistry coordinator = nodes[nodes[0].Send<FindCoordinatorResponse>(find).Coordinators[0].NodeId - 1];
        JoinGroupRequest join = new() { GroupId = "schema-registry", ProtocolType = "sr" };
        join.SessionTimeoutMs = join.RebalanceTimeoutMs = 6000;
        join.Protocols.Add(new() { Name = "v0" });
        join.MemberId = coordinator.Send<JoinGroupResponse>(join).MemberId;
        Assert.Equal(0, coordinator.Send<JoinGroupResponse>(join).ErrorCode);

        Assert.Contains("another schema registry is active", nodes[1].Register("a", 2).Field("message"));
        Assert.Equal("1", nodes[1].Register("a", 1).Field("id"));
        _world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal("2", nodes[1].Register("a", 2).Field("id"));
    }

    [Theory]
    [InlineData(1, "cleanup.policy=compact")]
    [InlineData(2, "2 partitions")]
    public void An_unfit_topic_is_refused_until_it_is_deleted(int partitions, string cause)
    {
        SimulatedRegistry node = SimulatedRegistry.StartCluster(_world, 3, Listener)[0];
        CreateTopicsRequest create = new() { TimeoutMs = 3000 };
        create.Topics.Add(new() { Name = "_schemas", NumPartitions = partitions, ReplicationFactor = 1 });
        node.Send<CreateTopicsResponse>(create);
        Assert.Contains(cause, node.Register("a", 1).Field("message"));

        Delete(node, "_schemas");
        _world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal("1", node.Register("a", 1).Field("id"));
    }

    [Theory]
    [InlineData(Listener, "")]
    [InlineData("", Listener)]
    public void The_topic_is_kept_if_the_broker_or_the_controller_has_the_listener(string controllers, string broker)
    {
        SimulatedRegistry.StartCluster(_world, 3, controllers);
        SimulatedRegistry node = new(_world, 4, broker);
        SimulatedRegistry.Revive(node);
        node.Register("a", 1);
        _world.RunFor(TimeSpan.FromSeconds(1));

        List<DeleteTopicsResponse.DeletableTopicResult> results = Delete(node, "_schemas", "other");
        Assert.Contains("only while the registry is off", results.Single(one => one.Name == "_schemas").ErrorMessage);
        Assert.Equal((short)ErrorCode.UnknownTopicOrPartition, results.Single(one => one.Name == "other").ErrorCode);
        Uuid id = node.Send<MetadataResponse>(new MetadataRequest { Topics = null })
            .Topics.Single(static topic => topic.Name == "_schemas").TopicId;
        CreatePartitionsRequest grow = new() { TimeoutMs = 3000 };
        grow.Topics.Add(new() { Name = "_schemas", Count = 2, Assignments = null });
        AlterConfigsRequest replace = new() { Resources = [new() { ResourceType = 2, ResourceName = "_schemas" }] };
        short[] refused =
        [
            node.Send<DeleteTopicsResponse>(new DeleteTopicsRequest { Topics = [new() { Name = null, TopicId = id }] })
                .Responses[0].ErrorCode,
            node.Send<CreatePartitionsResponse>(grow).Results[0].ErrorCode,
            node.Send<AlterConfigsResponse>(replace).Responses[0].ErrorCode,
            Alter("cleanup.policy", operation: 0, "delete"),
            Alter("cleanup.policy", operation: 1, null),
            Alter("cleanup.policy", operation: 2, "delete"),
        ];
        Assert.All(refused, static error => Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)error));
        Assert.Equal(0, Alter("segment.ms", operation: 0, "100000"));
        Assert.Equal("2", node.Register("a", 2).Field("id"));
        Assert.Equal("[1,2]", node.Call("GET /subjects/a/versions").Text());

        short Alter(string key, sbyte operation, string? value)
        {
            IncrementalAlterConfigsRequest request = new();
            request.Resources.Add(new() { ResourceType = 2, ResourceName = "_schemas" });
            request.Resources[0].Configs.Add(new() { Name = key, ConfigOperation = operation, Value = value });
            return node.Send<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
        }
    }

    [Fact]
    public void A_topic_that_depends_on_the_default_policy_takes_no_schemas_and_keeps_that_default()
    {
        SimulatedRegistry node = SimulatedRegistry.StartCluster(_world, 3, Listener)[0];
        Assert.Equal(ErrorCode.None, Set(4, "", "log.cleanup.policy", "compact"));
        CreateTopicsRequest create = new() { TimeoutMs = 3000 };
        create.Topics.Add(new() { Name = "_schemas", NumPartitions = 1, ReplicationFactor = 3 });
        node.Send<CreateTopicsResponse>(create);
        Assert.Contains("on the topic", node.Register("a", 1).Field("message"));

        Assert.Equal(ErrorCode.InvalidRequest, Set(4, "", "log.cleanup.policy", "delete"));
        Assert.Equal(ErrorCode.None, Set(4, "", "log.retention.ms", "100000"));
        Assert.Equal(ErrorCode.None, Set(2, "_schemas", "cleanup.policy", "compact"));
        Assert.Equal(ErrorCode.None, Set(4, "", "log.cleanup.policy", "delete"));
        Assert.Equal("1", node.Register("a", 1).Field("id"));

        ErrorCode Set(sbyte type, string name, string key, string value)
        {
            _world.RunFor(TimeSpan.FromSeconds(1));
            IncrementalAlterConfigsRequest request = new();
            request.Resources.Add(new() { ResourceType = type, ResourceName = name });
            request.Resources[0].Configs.Add(new() { Name = key, Value = value });
            return (ErrorCode)node.Send<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
        }
    }

    /// <summary>The topic is compact only by the file of its broker.</summary>
    [Theory]
    [InlineData(Listener, "")]
    [InlineData("", Listener)]
    public void No_change_brings_deletion_to_a_topic_without_a_policy_of_its_own(string controllers, string broker)
    {
        SimulatedRegistry.StartCluster(_world, 3, controllers);
        SimulatedRegistry node = new(_world, 4, $"{broker}\nlog.cleanup.policy=compact");
        SimulatedRegistry.Revive(node);
        _world.RunFor(TimeSpan.FromSeconds(3));
        CreateOn(node, 4);
        foreach ((sbyte type, string name) in new (sbyte, string)[] { (2, "_schemas"), (4, ""), (4, "4") })
        {
            (sbyte Operation, string Value)[] changes = [(2, "compact"), (3, "delete"), (2, "delete"), (0, "delete")];
            Assert.All(changes, change => Assert.Equal(
                ErrorCode.InvalidRequest, AlterPolicy(node, type, name, change.Operation, change.Value)));
        }

        Assert.Equal(ErrorCode.None, AlterPolicy(node, 4, "", operation: 0, "compact"));
        Assert.Equal(ErrorCode.InvalidRequest, AlterPolicy(node, 4, "", operation: 1, null));
        AlterConfigsRequest omit = new() { Resources = [new() { ResourceType = 4, ResourceName = "" }] };
        Assert.Equal((short)ErrorCode.InvalidRequest, node.Send<AlterConfigsResponse>(omit).Responses[0].ErrorCode);

        Assert.Equal(ErrorCode.None, AlterPolicy(node, 2, "_schemas", operation: 0, "compact"));
        Assert.Equal(ErrorCode.None, AlterPolicy(node, 2, "_schemas", operation: 2, "compact"));
        Assert.Equal(ErrorCode.None, AlterPolicy(node, 4, "", operation: 2, "delete"));
        Assert.Equal("1", node.Register("a", 1).Field("id"));
        DeleteRecordsRequest trim = new();
        trim.Topics.Add(new() { Name = "_schemas", Partitions = [new() { Offset = 1 }] });
        Assert.Equal(
            (short)ErrorCode.PolicyViolation,
            node.Send<DeleteRecordsResponse>(trim).Topics.First().Partitions.First().ErrorCode);
    }

    /// <summary>The bits are in the second of three batches: in its records, its magic, and twice its offset.</summary>
    [Theory]
    [InlineData(80, 0)]
    [InlineData(16, 4)]
    [InlineData(7, 1)]
    [InlineData(7, 2)]
    public void A_damaged_batch_is_logged_once_and_stops_registrations(int position, int bit)
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3, "log.roll.ms=600000");
        CreateOn(nodes[0], 1);
        AlterPolicy(nodes[0], 2, "_schemas", operation: 0, "compact");
        nodes[0].Register("a", 1);
        long second = LengthOfFirstSegment(nodes[0]);
        Assert.Equal(("2", "3"), (nodes[0].Register("a", 2).Field("id"), nodes[0].Register("a", 3).Field("id")));
        nodes[0].Machine.Disk.FlipBit(FirstSegment, second + position, bit);
        SimulatedRegistry late = new(_world, 4, "");
        SimulatedRegistry.Revive(late);
        _world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Matches("_schemas is damaged.*fsck", late.Register("b", 4).Field("message"));
        Assert.Matches("_schemas is damaged.*fsck", Assert.Single(late.Warnings));
    }

    /// <summary>The offset is raised into the next segment, into a later one, and beyond the end.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(6)]
    public void A_raised_offset_at_the_end_of_a_segment_hides_no_version(int bit)
    {
        SimulatedRegistry[] nodes =
            SimulatedRegistry.StartCluster(_world, 3, "log.roll.ms=1000\nlog.cleaner.min.compaction.lag.ms=600000");
        CreateOn(nodes[0], 1);
        AlterPolicy(nodes[0], 2, "_schemas", operation: 0, "compact");
        nodes[0].Register("s1", 1);
        long second = LengthOfFirstSegment(nodes[0]);
        for (int i = 2; i <= 8; i++)
        {
            Assert.Equal($"{i}", nodes[0].Register($"s{i}", i).Field("id"));
            _world.RunFor(TimeSpan.FromSeconds(2));
        }

        Assert.True(nodes[0].Machine.Disk.FileExists("/data/_schemas-0/00000000000000000004.log"));
        nodes[0].Machine.Disk.FlipBit(FirstSegment, second + 7, bit);
        SimulatedRegistry late = new(_world, 4, "");
        SimulatedRegistry.Revive(late);
        _world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Matches("_schemas is damaged.*fsck", late.Register("s3", 9).Field("message"));
        Assert.Matches("_schemas is damaged.*fsck", Assert.Single(late.Warnings));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(1, 20_000)]
    public void A_compacted_topic_is_read_under_a_fetch_quota(int count, int padding)
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        Assert.Equal(200, nodes[0].Call("PUT /config", "{'compatibility':'FULL'}").Status);
        for (int i = 1; i <= count; i++)
        {
            string schema = $"{{'type':'int','n':{i},'doc':'{new string('x', padding)}'}}";
            Assert.Equal($"{i}", nodes[0].Call($"POST /subjects/s{i}/versions", Body(schema)).Field("id"));
            // Compaction leaves a gap in its place.
            string level = i % 2 == 0 ? "NONE" : "FORWARD";
            Assert.Equal(200, nodes[0].Call("PUT /config", $"{{'compatibility':'{level}'}}").Status);
        }

        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(200, nodes[0].Call("PUT /config", "{'compatibility':'FULL'}").Status);
        _world.RunFor(TimeSpan.FromSeconds(10));
        AlterClientQuotasRequest quota = new() { Entries = [new() { Entity = [new() { EntityType = "user" }] }] };
        quota.Entries[0].Entity[0].EntityName = null;
        quota.Entries[0].Ops.Add(new() { Key = "consumer_byte_rate", Value = 500 });
        Assert.Equal(0, nodes[0].Send<AlterClientQuotasResponse>(quota).Entries[0].ErrorCode);
        // With a short retention of tombstones, a reader begins again after each timeout.
        SimulatedRegistry late = new(_world, 4, "log.cleaner.delete.retention.ms=86400000");
        SimulatedRegistry.Revive(late);
        _world.RunFor(TimeSpan.FromSeconds(120));

        Assert.Equal("[1]", late.Call($"GET /subjects/s{count}/versions").Text());
        Assert.Empty(late.Warnings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_broker_that_misses_versions_refuses_changes_until_they_are_back_or_given_up(bool areBack)
    {
        const string Lost = "/data/_schemas-0/00000000000000000002.log";
        SimulatedRegistry[] nodes =
            SimulatedRegistry.StartCluster(_world, 4, "log.roll.ms=1000\nlog.cleaner.min.compaction.lag.ms=600000");
        CreateOn(nodes[0], 4);
        AlterPolicy(nodes[0], 2, "_schemas", operation: 0, "compact");
        for (int i = 1; i <= 4; i++)
        {
            Assert.Equal($"{i}", nodes[0].Register($"s{i}", i).Field("id"));
            _world.RunFor(TimeSpan.FromSeconds(2));
        }

        Restart(() => nodes[3].Machine.Disk.Rename(Lost, "/kept"));
        Assert.Matches("1 versions.*missing from _schemas", nodes[3].Register("s2", 9).Field("message"));
        Assert.Matches("refuses changes", Assert.Single(nodes[3].Warnings));
        Assert.Equal(200, nodes[3].Call("GET /subjects/s3/versions/1").Status);

        SimulatedRegistry late = new(_world, 5, "");
        SimulatedRegistry.Revive(late);
        Assert.Equal(404, late.Call("GET /subjects/s2/versions/1").Status);
        if (areBack)
        {
            Restart(() => nodes[3].Machine.Disk.Rename("/kept", Lost));
        }
        else
        {
            ProduceTombstone(nodes[3], """{"keytype":"NOOP"}"""u8.ToArray());
        }

        Assert.Equal(areBack ? "2" : "5", late.Register("s2", 2).Field("id"));
        Assert.Equal(200, late.Register("s5", 5).Status);

        void Restart(Action meanwhile)
        {
            nodes[3].Machine.Stop(SimulatedEnd.Kill);
            meanwhile();
            SimulatedRegistry.Revive(nodes);
            _world.RunFor(TimeSpan.FromSeconds(5));
        }
    }

    [Fact]
    public void A_running_broker_reports_a_deleted_topic_and_does_not_repeat_its_ids()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        Assert.Equal(("1", "1"), (nodes[0].Register("a", 1).Field("id"), nodes[0].Register(":.c:a", 1).Field("id")));
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(0, Delete(nodes[0], "_schemas")[0].ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(3));

        Assert.All(nodes, static node => Assert.Contains("PUT /mode?maxId=1", Assert.Single(node.Warnings)));
        Assert.Equal(("2", "2"), (nodes[1].Register("a", 2).Field("id"), nodes[2].Register(":.c:a", 2).Field("id")));
        Assert.Equal("40403", nodes[0].Call("GET /schemas/ids/1").Field("error_code"));
    }

    [Fact]
    public void The_ids_of_a_deleted_topic_can_be_reserved_beyond_a_restart()
    {
        SimulatedRegistry[] nodes = SimulatedRegistry.StartCluster(_world, 3);
        nodes[0].Register("a", 1);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Delete(nodes[0], "_schemas");
        _world.RunFor(TimeSpan.FromSeconds(3));
        nodes[2].Machine.Stop(SimulatedEnd.PowerLoss);
        SimulatedRegistry.Revive(nodes);
        Assert.Equal(200, nodes[2].Call("PUT /mode", "{'mode':'READWRITE'}").Status);

        Assert.Equal(200, nodes[0].Call("PUT /mode?maxId=1", "{'mode':'READWRITE'}").Status);
        Assert.Equal("2", nodes[2].Register("a", 2).Field("id"));
    }

    private void ProduceTombstone(SimulatedRegistry leader, byte[] key)
    {
        Records.RecordBatchBuilder batch = new(SimulatedRegistry.Codecs, 4096);
        batch.Reset(new());
        batch.TryAppend(1, key, (byte[]?)null);
        MetadataRequest lookup = new() { Topics = [new() { Name = "_schemas" }] };
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 3000 };
        request.TopicData.Add(new()
        {
            Name = "_schemas",
            TopicId = leader.Send<MetadataResponse>(lookup).Topics.First().TopicId,
            PartitionData = [new() { Records = batch.Build() }],
        });
        Assert.Equal(0, leader.Send<ProduceResponse>(request).Responses.First().PartitionResponses[0].ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    private static long LengthOfFirstSegment(SimulatedRegistry node)
    {
        using IDiskFile file = node.Machine.Disk.Open(FirstSegment, FileOpening.Read);
        return file.Length;
    }

    private static List<DeleteTopicsResponse.DeletableTopicResult> Delete(SimulatedRegistry node, params string[] names)
    {
        DeleteTopicsRequest request = new() { TimeoutMs = 3000 };
        Array.ForEach(names, name => request.Topics.Add(new() { Name = name }));
        return node.Send<DeleteTopicsResponse>(request).Responses;
    }

    private void CreateOn(SimulatedRegistry node, int broker)
    {
        CreateTopicsRequest request = new() { TimeoutMs = 3000 };
        request.Topics.Add(new()
        {
            Name = "_schemas",
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = [broker] }],
        });
        Assert.Equal(0, node.Send<CreateTopicsResponse>(request).Topics.First().ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    private ErrorCode AlterPolicy(SimulatedRegistry node, sbyte type, string name, sbyte operation, string? value)
    {
        string key = type == 2 ? "cleanup.policy" : "log.cleanup.policy";
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = type, ResourceName = name });
        request.Resources[0].Configs.Add(new() { Name = key, ConfigOperation = operation, Value = value });
        short error = node.Send<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
        _world.RunFor(TimeSpan.FromSeconds(1));
        return (ErrorCode)error;
    }
}
