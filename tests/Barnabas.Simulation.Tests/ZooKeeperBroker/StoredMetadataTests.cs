using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>Trees that differ from what a broker knows. Writes without a notice keep its image stale.</summary>
public sealed class StoredMetadataTests
{
    private const string Authorizer =
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users=User:ANONYMOUS\n";

    [Fact]
    public void Configurations_and_quotas_are_decided_on_the_znode()
    {
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(
            new() { ResourceType = 2, ResourceName = "t", Configs = [new() { Name = "retention.ms", Value = "-1" }] });
        rig.Ask<IncrementalAlterConfigsResponse>(1, request, 1);
        rig.Tree.Put("/config/topics/t", """{"version":1,"config":{"retention.ms":"60000"}}""");
        rig.Tree.Put("/config/users/u", """{"version":1,"config":{"producer_byte_rate":"7"}}""");
        AlterClientQuotasRequest quotas = new();
        quotas.Entries.Add(new()
        {
            Entity = [new() { EntityType = "user", EntityName = "u" }],
            Ops = [new() { Key = "producer_byte_rate", Remove = true }],
        });

        Assert.Equal(0, rig.Ask<IncrementalAlterConfigsResponse>(1, request, 1).Responses[0].ErrorCode);
        Assert.Equal(0, rig.Ask<AlterClientQuotasResponse>(1, quotas, 1).Entries[0].ErrorCode);

        Assert.Equal("""{"version":1,"config":{"retention.ms":"-1"}}""", rig.Tree.Get("/config/topics/t")!.Text);
        Assert.Equal("""{"version":1,"config":{}}""", rig.Tree.Get("/config/users/u")!.Text);
    }

    [Theory]
    [InlineData("t", false)]
    [InlineData(null, true)]
    public void An_ACL_that_the_broker_has_not_seen_is_deleted(string? name, bool losesReply)
    {
        BrokerRig rig = new BrokerRig(1, Authorizer).Start();
        rig.Tree.Put("/kafka-acl/Topic/t", """
            {"version":1,"acls":[{"principal":"User:a","host":"*","operation":"Read","permissionType":"Allow"}]}
            """);
        rig.Tree.LoseReply = writes => losesReply && writes.Any(static write => write.Path == "/kafka-acl/Topic/t");
        DeleteAclsRequest request = new();
        request.Filters.Add(new()
        {
            ResourceTypeFilter = 2,
            ResourceNameFilter = name,
            PatternTypeFilter = 3,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });

        Assert.Single(rig.Ask<DeleteAclsResponse>(1, request, 3).FilterResults[0].MatchingAcls);
        Assert.Null(rig.Tree.Get("/kafka-acl/Topic/t"));
    }

    [Theory]
    [InlineData("topics/t", "retention.ms", "365d")]
    [InlineData("topics/t", "cleanup.policy", "compacted")]
    [InlineData("brokers/<default>", "log.retention.ms", "365d")]
    public void A_value_that_cannot_be_parsed_deletes_nothing_after_a_restart(string entity, string key, string value)
    {
        BrokerRig rig = new BrokerRig(
            1, "log.retention.ms=20000\nlog.retention.check.interval.ms=500\nlog.initial.task.delay.ms=500\n").Start();
        rig.CreateTopic(1, [1]);
        rig.Produce(1);
        Assert.True(rig[1].Close(TimeSpan.FromMinutes(1)));
        rig.Tree.Put($"/config/{entity}", new ConfigZnode(ConfigZnode.Empty.Values.Add(key, value)).Encode(), default);

        rig.Start().World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal((0, 1), (rig.Offset(1, -2), rig.Offset(1, -1)));
        rig.AwaitLine(1, $"Invalid value {value}");
    }

    [Theory]
    [InlineData("topics/t", """{"version":1,"config":{"min.insync.replicas":"two"}}""")]
    [InlineData("topics/t", "{")]
    [InlineData("brokers/<default>", """{"version":1,"config":{"min.insync.replicas":"two"}}""")]
    public void An_unreadable_minimum_of_in_sync_replicas_needs_all_after_a_restart(string entity, string json)
    {
        BrokerRig rig = new BrokerRig(2).Start();
        rig.CreateTopic(1, [1, 2]);
        rig.Close(2, 1);
        rig.Tree.Put($"/config/{entity}", json);

        rig.Start(1);

        Assert.Equal(ErrorCode.NotEnoughReplicas, rig.Produce(1));
        rig.Start(2);
        Assert.Equal(ErrorCode.None, rig.Produce(1));
    }

    [Theory]
    [InlineData("min.insync.replicas", "two", "1", "2147483647")]
    [InlineData("message.timestamp.type", "AppendTime", "CreateTime", "LogAppendTime")]
    [InlineData("message.timestamp.type", "createtime", "CreateTime", "CreateTime")]
    [InlineData("flush.messages", "each", "9223372036854775807", "1")]
    public void An_invalid_value_for_writes_leaves_the_last_one_until_a_restart_and_then_the_strictest(
        string key, string value, string before, string after)
    {
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        DescribeConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = 2, ResourceName = "t", ConfigurationKeys = [key] });

        rig.Configure($$"""{"version":1,"config":{"{{key}}":"{{value}}"} }""");
        rig.AwaitLine(1, $"Invalid value {value}");
        Assert.Equal(before, rig.Ask<DescribeConfigsResponse>(1, request, 4).Results[0].Configs[0].Value);
        rig.Close(1);

        Assert.Equal(after, rig.Start().Ask<DescribeConfigsResponse>(1, request, 4).Results[0].Configs[0].Value);
    }

    [Fact]
    public void A_start_with_the_old_secret_encrypts_the_passwords_with_the_new_one()
    {
        const string Key = "listener.name.other.ssl.key.password";
        BrokerRig rig = new(1, "password.encoder.secret=new\npassword.encoder.old.secret=old\n");
        rig.Start();
        Assert.True(rig[1].Close(TimeSpan.FromMinutes(1)));
        ConfigZnode before = new(ConfigZnode.Empty.Values.Add(Key, With("old").Encrypt("key")).Add("other", "1"));
        rig.Tree.Put("/config/brokers/1", before.Encode(), default);

        rig.Start().World.RunFor(TimeSpan.FromSeconds(1));

        ConfigZnode after = ConfigZnode.Decode("", rig.Tree.Get("/config/brokers/1")!.Data).Value!;
        Assert.Equal(("key", "1"), (With("new").Decrypt(after.Values[Key]), after.Values["other"]));

        PasswordEncoder With(string secret) => new(new() { Secret = secret, Iterations = 16 }, rig.World.Random);
    }

    [Theory]
    [InlineData("<default>")]
    [InlineData("1")]
    public void A_value_that_the_broker_refuses_deletes_nothing_after_a_restart(string broker)
    {
        BrokerRig rig = new BrokerRig(
            1, "log.retention.ms=20000\nlog.retention.check.interval.ms=500\nlog.initial.task.delay.ms=500\n").Start();
        rig.CreateTopic(1, [1]);
        rig.Produce(1);
        rig.Close(1);
        rig.Tree.Put($"/config/brokers/{broker}", """{"version":1,"config":{"log.retention.ms":"0"}}""");

        rig.Start().World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal((0, 1), (rig.Offset(1, -2), rig.Offset(1, -1)));
    }

    [Theory]
    [InlineData("min.compaction.lag.ms")]
    [InlineData("delete.retention.ms")]
    public void A_malformed_znode_of_the_brokers_stops_the_compaction_of_topics_that_inherit_from_it(string key)
    {
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        rig.Configure("""{"version":1,"config":{"cleanup.policy":"compact"}}""");
        rig.Close(1);
        rig.Tree.Put("/config/brokers/<default>", "{");
        DescribeConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = 2, ResourceName = "t", ConfigurationKeys = [key] });

        DescribeConfigsResponse response = rig.Start().Ask<DescribeConfigsResponse>(1, request, 4);

        Assert.Equal($"{long.MaxValue}", response.Results[0].Configs[0].Value);
    }

    [Fact]
    public void Producer_ids_are_not_repeated_when_their_znode_is_from_a_backup()
    {
        BrokerRig rig = new BrokerRig(1).Start();
        byte[]? backup = rig.Tree.Get(ZnodePaths.ProducerIdBlock)!.Data;
        InitProducerIdRequest request = new() { TransactionalId = null, TransactionTimeoutMs = 1000 };
        long last = -1;
        for (int restores = 0; restores < 3; restores++)
        {
            long id = rig.Ask<InitProducerIdResponse>(1, request, 4).ProducerId;
            Assert.True(id > last, $"{id} follows {last}");
            last = id;
            Assert.True(rig[1].Close(TimeSpan.FromMinutes(1)));
            rig.Tree.Put(ZnodePaths.ProducerIdBlock, backup, default);
            rig.Start().World.RunFor(TimeSpan.FromSeconds(1));
        }
    }
}
