using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Simulation;

namespace Barnabas.Registry.Tests;

/// <summary>Broker 4 has the only replica. Each change or produced batch has its own segment.</summary>
public class LostRecordTests
{
    private const string Key = "{'keytype':'SCHEMA','subject':'old','version':1,'magic':1}";
    private const string Value = "{'subject':'old','version':1,'id':1,'schema':'[]','deleted':false}";
    private const string Refusal = "are missing from _schemas";

    private readonly SimulatedWorld _world = new(1);
    private readonly SimulatedRegistry[] _nodes;

    public LostRecordTests()
    {
        _nodes = SimulatedRegistry.StartCluster(
            _world, 4, "log.roll.ms=1000\nlog.cleaner.min.compaction.lag.ms=600000");
        CreateTopicsRequest request = new() { TimeoutMs = 3000 };
        request.Topics.Add(new()
        {
            Name = "_schemas",
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = [4] }],
            Configs = [new() { Name = "cleanup.policy", Value = "compact" }],
        });
        Assert.Equal(0, _nodes[0].Send<CreateTopicsResponse>(request).Topics.First().ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    private SimulatedRegistry Leader => _nodes[3];

    [Theory]
    [InlineData("DELETE /subjects/old/versions/1?permanent=true", "", true)]
    [InlineData("DELETE /subjects/old/versions/1?permanent=true", "", false)]
    [InlineData("DELETE /subjects/kept/versions/1", "", false)]
    [InlineData("PUT /config/kept", "{'compatibility':'FULL'}", false)]
    [InlineData("PUT /mode/kept", "{'mode':'READONLY'}", false)]
    public void A_broker_that_lacks_any_change_writes_nothing_until_the_repair(string line, string body, bool registers)
    {
        Register("old", 1);
        Register("kept", 2);
        Change("DELETE /subjects/old/versions/1");
        List<long> lost = [End()];
        Change(line, body);
        if (registers)
        {
            lost.Add(End());
            Register("orders", 3);
        }

        Register("last", 4);
        Restart(lost, away: true);
        SimulatedRegistry late = StartLate();
        Assert.Contains(Refusal, late.Register("orders", 9).Field("message"));
        Assert.Contains("refuses changes", Assert.Single(late.Warnings));
        Assert.Equal(200, _nodes[0].Register("meanwhile", 5).Status);

        Restart(lost, away: false);
        Assert.Equal(registers ? "2" : "1", late.Register("orders", 9).Field("version"));
        Assert.Equal(200, _nodes[0].Register("after", 6).Status);
        Assert.Empty(_nodes[0].Warnings);
    }

    [Fact]
    public void The_NOOP_of_another_registry_gives_nothing_up()
    {
        Produce(Key, Value);
        List<long> lost = [End()];
        Produce(Key.Replace("old", "orders"), Value.Replace("old", "orders").Replace("'id':1", "'id':2"));
        Produce(Key.Replace("old", "last"), Value.Replace("old", "last").Replace("'id':1", "'id':3"));
        Produce("{'keytype':'NOOP','magic':0}", null);
        Restart(lost, away: true);
        Assert.Contains(Refusal, StartLate().Register("orders", 9).Field("message"));
    }

    [Fact]
    public void Records_of_other_programs_do_not_end_the_refusal()
    {
        Register("first", 1);
        List<long> lost = [End()];
        Register("orders", 2);
        Register("last", 3);
        Produce("order-1", "{'total':3}");
        Restart(lost, away: true);
        SimulatedRegistry late = StartLate();
        Assert.Contains(Refusal, late.Register("orders", 9).Field("message"));
        Produce(Key, null);
        Assert.Contains(Refusal, late.Register("orders", 9).Field("message"));
        Produce("{'keytype':'NOOP'}", null);
        Assert.Equal("4", late.Register("orders", 9).Field("id"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_topic_that_was_taken_over_takes_no_change_while_its_leader_has_a_gap(bool repairs)
    {
        Produce(Key, Value);
        List<long> lost = [End()];
        Produce(Key.Replace("old", "orders"), Value.Replace("old", "orders").Replace("'id':1", "'id':2"));
        Produce(Key.Replace("old", "last"), Value.Replace("old", "last").Replace("'id':1", "'id':3"));
        Restart(lost, away: true);
        SimulatedRegistry late = StartLate();
        Assert.Contains(Refusal, late.Register("orders", 9).Field("message"));

        if (repairs)
        {
            Restart(lost, away: false);
        }
        else
        {
            Produce("{'keytype':'NOOP'}", null);
        }

        Assert.Equal(200, late.Call("PUT /config", "{'compatibility':'NONE'}").Status);
        Assert.Equal(repairs ? "2" : "1", late.Register("orders", 9).Field("version"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_broker_keeps_what_a_leader_with_an_unknown_gap_lacks(bool hasOlderValue)
    {
        Produce(Key, Value);
        if (hasOlderValue)
        {
            Produce(Key.Replace("old", "orders"), Value.Replace("old", "orders").Replace("false", "true"));
        }

        List<long> lost = [End()];
        Produce(Key.Replace("old", "orders"), Value.Replace("old", "orders").Replace("'id':1", "'id':2"));
        Produce(Key.Replace("old", "last"), Value.Replace("old", "last").Replace("'id':1", "'id':3"));
        Restart(lost, away: true);
        Leader.Machine.Stop(SimulatedEnd.Kill);
        Leader.Machine.Disk.Rename($"/data/_schemas-0/{lost[0] + 1:D20}.gap", "/mark");
        Restart([], away: true);
        Assert.Contains("or as this broker has read it", _nodes[0].Register("orders", 9).Field("message"));
        Assert.Equal("[1]", _nodes[0].Call("GET /subjects/orders/versions").Text());

        Restart(lost, away: false);
        Assert.Equal(200, _nodes[0].Call("PUT /config", "{'compatibility':'NONE'}").Status);
        Assert.Equal("2", _nodes[0].Register("orders", 9).Field("version"));
    }

    [Fact]
    public void A_broker_that_missed_a_tombstone_follows_the_repaired_leader()
    {
        Produce(Key, Value);
        Produce(Key.Replace("old", "kept"), Value.Replace("old", "kept").Replace("'id':1", "'id':2"));
        List<long> lost = [End()];
        Produce(Key, null);
        Produce(Key.Replace("old", "last"), Value.Replace("old", "last").Replace("'id':1", "'id':3"));
        Restart(lost, away: true);
        SimulatedRegistry late = StartLate();
        Assert.Equal("['kept','last','old']", late.Call("GET /subjects").Text());

        Restart(lost, away: false);
        Assert.Equal(200, late.Register("new", 9).Status);
        Assert.Equal("['kept','last','new']", late.Call("GET /subjects").Text());
    }

    [Fact]
    public void A_broker_that_was_away_does_not_keep_what_was_deleted_meanwhile()
    {
        Produce(Key, Value);
        SimulatedRegistry away = StartLate();
        Assert.Equal(200, away.Register("a", 1).Status);
        IncrementalAlterConfigsRequest compact = new();
        compact.Resources.Add(new() { ResourceType = 2, ResourceName = "_schemas" });
        compact.Resources[0].Configs.Add(new() { Name = "min.compaction.lag.ms", Value = "0" });
        Assert.Equal(0, Leader.Send<IncrementalAlterConfigsResponse>(compact).Responses[0].ErrorCode);
        _world.Links.Isolate(away.Machine);
        Produce(Key, null);
        for (int i = 0; i < 15; i++)
        {
            Produce("{'keytype':'NOOP','magic':0}", null);
        }

        _world.Links.HealAll();
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal("['a']", away.Call("GET /subjects").Text());
        Assert.Equal((200, 200), (away.Register("b", 2).Status, _nodes[1].Register("c", 3).Status));
    }

    [Fact]
    public void A_tombstone_with_other_key_bytes_blocks_no_broker()
    {
        Produce("{'subject':'old','version':1,'magic':1,'keytype':'SCHEMA'}", Value);
        Produce(Key, null);
        Register("a", 1);
        IncrementalAlterConfigsRequest compact = new();
        compact.Resources.Add(new() { ResourceType = 2, ResourceName = "_schemas" });
        compact.Resources[0].Configs.Add(new() { Name = "min.compaction.lag.ms", Value = "0" });
        Assert.Equal(0, Leader.Send<IncrementalAlterConfigsResponse>(compact).Responses[0].ErrorCode);
        for (int i = 0; i < 15; i++)
        {
            Register($"s{i}", 10 + i);
        }

        SimulatedRegistry late = StartLate();
        Assert.Equal("[1]", late.Call("GET /subjects/old/versions").Text());
        Assert.Equal((200, 200), (late.Register("b", 2).Status, _nodes[0].Register("c", 3).Status));
        Assert.Empty(_nodes[0].Warnings.Concat(late.Warnings));
    }

    [Theory]
    [InlineData(true, "['a','old']")]
    [InlineData(false, "['a']")]
    public void A_transaction_is_waited_for_and_counts_only_if_it_commits(bool commits, string subjects)
    {
        Register("a", 1);
        FindCoordinatorRequest find = new() { KeyType = 1, CoordinatorKeys = ["t"] };
        Leader.Send<FindCoordinatorResponse>(find);
        _world.RunFor(TimeSpan.FromSeconds(5));
        SimulatedRegistry coordinator = _nodes[Leader.Send<FindCoordinatorResponse>(find).Coordinators[0].NodeId - 1];
        InitProducerIdRequest init = new() { TransactionalId = "t", TransactionTimeoutMs = 600_000 };
        // The first request makes the coordinator ask for a block of ids.
        coordinator.Send<InitProducerIdResponse>(init);
        _world.RunFor(TimeSpan.FromSeconds(2));
        InitProducerIdResponse producer = coordinator.Send<InitProducerIdResponse>(init);
        Assert.Equal(0, producer.ErrorCode);
        Produce(Key, Value.Replace("'id':1", "'id':2"), new(producer.ProducerId, producer.ProducerEpoch));
        Assert.Contains("open transaction at offset 2", _nodes[0].Register("b", 2).Field("message"));

        EndTxnRequest end = new() { TransactionalId = "t", Committed = commits };
        (end.ProducerId, end.ProducerEpoch) = (producer.ProducerId, producer.ProducerEpoch);
        Assert.Equal(0, coordinator.Send<EndTxnResponse>(end).ErrorCode);
        Assert.Equal(subjects, _nodes[0].Call("GET /subjects").Text());
        Register("b", 2);
        Assert.Equal(200, StartLate().Register("c", 3).Status);
    }

    private void Register(string subject, int number) =>
        Change($"POST /subjects/{subject}/versions", Body(Numbered(number)));

    private void Change(string line, string body = "")
    {
        Assert.Equal(200, _nodes[0].Call(line, body).Status);
        _world.RunFor(TimeSpan.FromSeconds(2));
    }

    private long End()
    {
        ListOffsetsRequest request = new() { ReplicaId = -1, TimeoutMs = 3000 };
        request.Topics.Add(new() { Name = "_schemas", Partitions = [new() { Timestamp = SchemasTopic.Latest }] });
        return Leader.Send<ListOffsetsResponse>(request).Topics[0].Partitions[0].Offset;
    }

    private SimulatedRegistry StartLate()
    {
        SimulatedRegistry late = new(_world, 5, "");
        SimulatedRegistry.Revive(late);
        return late;
    }

    private void Restart(List<long> segments, bool away)
    {
        Leader.Machine.Stop(SimulatedEnd.Kill);
        foreach (long offset in segments)
        {
            (string file, string kept) = ($"/data/_schemas-0/{offset:D20}.log", $"/kept{offset}");
            Leader.Machine.Disk.Rename(away ? file : kept, away ? kept : file);
        }

        SimulatedRegistry.Revive(_nodes);
        _world.RunFor(TimeSpan.FromSeconds(5));
    }

    private void Produce(string key, string? value, ProducerIdAndEpoch? transaction = null)
    {
        RecordBatchBuilder batch = new(SimulatedRegistry.Codecs, 4096);
        batch.Reset(
            transaction is { } own ? new() { Producer = own, BaseSequence = 0, IsTransactional = true } : new());
        batch.TryAppend(Leader.Now, Bytes(key), value is null ? null : Bytes(value));
        MetadataRequest lookup = new() { Topics = [new() { Name = "_schemas" }] };
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 3000 };
        request.TransactionalId = transaction is null ? null : "t";
        request.TopicData.Add(new()
        {
            Name = "_schemas",
            TopicId = Leader.Send<MetadataResponse>(lookup).Topics.First().TopicId,
            PartitionData = [new() { Records = batch.Build() }],
        });
        Assert.Equal(0, Leader.Send<ProduceResponse>(request).Responses.First().PartitionResponses[0].ErrorCode);
        _world.RunFor(TimeSpan.FromSeconds(2));
    }
}
