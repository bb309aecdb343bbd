using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Registry.Tests;

public class ClusterTests
{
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
        SimulatedRegistry node = SimulatedRegistry.StartCluster(_world, 3)[0];
        CreateTopicsRequest create = new() { TimeoutMs = 3000 };
        create.Topics.Add(new() { Name = "_schemas", NumPartitions = partitions, ReplicationFactor = 1 });
        node.Send<CreateTopicsResponse>(create);
        Assert.Contains(cause, node.Register("a", 1).Field("message"));

        node.Send<DeleteTopicsResponse>(
            new DeleteTopicsRequest { Topics = [new() { Name = "_schemas" }], TimeoutMs = 3000 });
        _world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal("1", node.Register("a", 1).Field("id"));
    }
}
