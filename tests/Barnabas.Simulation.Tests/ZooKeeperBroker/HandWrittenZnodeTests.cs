using System.Collections.Immutable;
using System.Net;
using System.Text;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>What a tool spells differently from a broker means the same as in Apache Kafka.</summary>
public sealed class HandWrittenZnodeTests
{
    private const string User = "/config/users/eve@corp";
    private const string Credential =
        """{"version":1,"config":{"SCRAM-SHA-256":"salt=YQ==,stored_key=YQ==,server_key=YQ==,iterations=4096"}}""";

    [Fact]
    public void A_user_whose_name_is_not_encoded_prolongs_no_pause_and_can_be_removed()
    {
        BrokerRig rig = new(1);
        rig.Tree.Put(User, Credential);
        rig.Start().Tree.Put(ZnodePaths.RetentionPaused, null);
        rig.AwaitLine(1, "are paused");
        rig.Tree.Delete(ZnodePaths.RetentionPaused);
        rig.AwaitLine(1, "are resumed");
        Assert.Single(rig[1].Image.ScramCredentials);

        rig.Tree.Put(User, """{"version":1,"config":{}}""");
        rig.Tree.Put(ChangeNotices.For(User).Path, ChangeNotices.For(User).Data, ZnodeMode.PersistentSequential);

        rig.Await(() => rig[1].Image.ScramCredentials.Count == 0);
    }

    [Fact]
    public void A_quorum_moves_a_user_to_the_encoded_name()
    {
        DualWriteRig rig = new();
        rig.Cluster.Tree.Put(User, Credential);

        rig.Migrate().Pause();

        rig.Quorum.AssertSameMetadata();
        Assert.Single(rig.Cluster[1].Image.ScramCredentials);
        Assert.Null(rig.Cluster.Tree.Get(User));
    }

    [Fact]
    public void A_quorum_announces_a_revocation_that_a_tool_has_already_written()
    {
        DualWriteRig rig = new();
        rig.Cluster.Tree.Put("/config/users/eve", Credential);
        rig.Migrate().Pause();
        Assert.Single(rig.Cluster[1].Image.ScramCredentials);
        rig.Cluster.Tree.Put("/config/users/eve", """{"version":1,"config":{}}""");
        AlterUserScramCredentialsRequest request = new() { Deletions = [new() { Name = "eve", Mechanism = 1 }] };

        Assert.Equal(0, rig.Cluster.Ask<AlterUserScramCredentialsResponse>(1, request, 0).Results[0].ErrorCode);

        rig.Pause();
        Assert.All(rig.Cluster.Brokers, static broker => Assert.Empty(broker.Image.ScramCredentials));
    }

    [Fact]
    public void A_quorum_announces_a_retention_that_a_tool_has_already_written()
    {
        DualWriteRig rig = new DualWriteRig().WithTopic().Migrate();
        rig.Pause();
        rig.Cluster.Tree.Put("/config/topics/t", """{"version":1,"config":{"retention.ms":"-1"}}""");
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(
            new() { ResourceType = 2, ResourceName = "t", Configs = [new() { Name = "retention.ms", Value = "-1" }] });

        Assert.Equal(0, rig.Cluster.Ask<IncrementalAlterConfigsResponse>(1, request, 1).Responses[0].ErrorCode);

        rig.Pause();
        Assert.All(rig.Cluster.Brokers, static broker =>
            Assert.Equal("-1", broker.Image.ConfigsOf(ConfigResource.Topic("t")).GetValueOrDefault("retention.ms")));
    }

    [Theory]
    [InlineData(User, "/config/users/eve%40corp")]
    [InlineData("/config/users/eve%40corp", User)]
    public void A_password_that_was_removed_under_another_spelling_stays_removed(string first, string second)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put(first, Credential);
        rig.Tree.Put(second, """{"version":1,"config":{}}""");

        Assert.Empty(rig.Start()[1].Image.ScramCredentials);
    }

    [Fact]
    public void Invalid_JSON_ends_the_grants_of_a_znode_and_keeps_its_denials()
    {
        const string Resource = "/kafka-acl/Topic/t";
        BrokerRig rig = new(1);
        rig.Tree.Put(Resource, """
            {"version":1,"acls":[{"principal":"User:x","permissionType":"Allow","operation":"Read","host":"*"},
            {"principal":"User:y","permissionType":"Deny","operation":"Read","host":"*"}]}
            """);
        rig.Start().Tree.Put(Resource, """{"version":1,"acls":[""");
        (string path, byte[] notice) = ChangeNotices.For(Resource);
        rig.Tree.Put(path, notice, ZnodeMode.PersistentSequential);

        rig.AwaitLine(1, "Only its valid entries apply");
        rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(
            ["Malformed:entry", "User:y"], rig[1].Image.Acls.Values.Select(static acl => acl.Principal).Order());
    }

    [Theory]
    [InlineData("{}", 0)]
    [InlineData("disabled", 0)]
    [InlineData("""{"version":1,"config":null}""", 0)]
    [InlineData("""{"version":1,"config":{""", 0)]
    [InlineData("""{"version":1,"config":{}}}""", 0)]
    [InlineData(Credential + "}", 1)]
    public void A_password_that_a_malformed_znode_lacks_is_revoked_and_the_quota_stays(string data, int credentials)
    {
        const string Path = "/config/users/eve";
        BrokerRig rig = new(1);
        rig.Tree.Put(Path, Credential.Insert(Credential.Length - 2, ",\"producer_byte_rate\":\"9000\""));
        Assert.Single(rig.Start()[1].Image.ScramCredentials);

        Edit(rig, Path, data);

        Assert.Equal((credentials, 1), (rig[1].Image.ScramCredentials.Count, rig[1].Image.ClientQuotas.Count));
        Assert.Contains("Only the credentials", Assert.Single(rig[1].Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", true)]
    [InlineData("10.0.0.0/8", "10.0.0.1", false)]
    [InlineData("010.0.0.1", "10.0.0.1", false)]
    [InlineData("2001:db8::a", "2001:db8::a", true)]
    [InlineData("[2001:db8::a]:9092", "2001:db8::a", false)]
    public void A_grant_for_anything_but_a_plain_address_admits_nobody(string host, string client, bool isAllowed)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put("/kafka-acl/Topic/t", $$"""
            {"version":1,"acls":[{"principal":"User:x","permissionType":"Allow","operation":"Read","host":"{{host}}"}]}
            """);
        AccessPolicy policy = new([], allowsWithoutAcls: true);
        Requester requester = policy.Identify("User:x", [], IPAddress.Parse(client));

        AccessDecision decision =
            policy.Decide(rig.Start()[1].Image.AclIndex, requester, Permission.Topic(AccessOperation.Read), "t"u8);

        Assert.Equal(isAllowed, decision.IsAllowed);
    }

    [Theory]
    [InlineData(",iterations", ",disabled=true,iterations")]
    [InlineData(",iterations", ", iterations")]
    public void A_credential_that_Apache_Kafka_cannot_parse_admits_nobody(string valid, string invalid)
    {
        const string Path = "/config/users/eve";
        BrokerRig rig = new(1);
        rig.Tree.Put(Path, Credential);
        Assert.Single(rig.Start()[1].Image.ScramCredentials);

        Edit(rig, Path, Credential.Replace(valid, invalid, StringComparison.Ordinal));

        Assert.Empty(rig[1].Image.ScramCredentials);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(2, "User:a")]
    [InlineData(3, "User:b")]
    [InlineData(4, null)]
    public void The_version_of_a_token_decides_who_has_requested_it(int version, string? requester)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put("/delegation_token/tokens/k", $$"""
            {"version":{{version}},"tokenId":"k","owner":"User%3Aa","tokenRequester":"User%3Ab","renewers":[],
            "issueTimestamp":1,"expiryTimestamp":9000000000000,"maxTimestamp":9000000000000}
            """);

        Assert.Equal(requester, rig.Start()[1].Image.DelegationTokens.Values.SingleOrDefault()?.Requester);
    }

    [Fact]
    public void A_misspelled_permission_grants_nothing()
    {
        BrokerRig rig = new BrokerRig(1).Start();

        Edit(rig, "/kafka-acl/Topic/t", """
            {"version":1,"acls":[{"principal":"User:x","permissionType":"Allow_","operation":"Read","host":"*"}]}
            """);

        Assert.Equal("Malformed:entry", Assert.Single(rig[1].Image.Acls.Values).Principal);
    }

    [Fact]
    public void A_malformed_token_is_revoked()
    {
        const string Path = "/delegation_token/tokens/k";
        BrokerRig rig = new(1);
        rig.Tree.Put(Path, Token(expiry: 9));
        Assert.Single(rig.Start()[1].Image.DelegationTokens);

        Edit(rig, Path, "revoked");

        Assert.Empty(rig[1].Image.DelegationTokens);
    }

    [Theory]
    [InlineData("\uFEFF", "\r\n", 0)]
    [InlineData("", "}", 1)]
    [InlineData("", "\0", 1)]
    public void A_denial_applies_despite_a_byte_order_mark_or_trailing_bytes(string before, string after, int problems)
    {
        const string Denial =
            """{"version":1,"acls":[{"principal":"User:y","permissionType":"Deny","operation":"Read","host":"*"}]}""";
        BrokerRig rig = new BrokerRig(1).Start();

        Edit(rig, "/kafka-acl/Topic/t", before + Denial + after);

        Assert.Contains(rig[1].Image.Acls.Values, static acl => acl.Principal == "User:y");
        Assert.Equal(problems, rig[1].Problems.Count);
    }

    [Theory]
    [InlineData("/config/topics/t", "retention.ms", "\"-1\"}}}")]
    [InlineData("/config/topics/t", "retention.ms", "\"-1\"}")]
    [InlineData("/config/topics/t", "retention.ms", "-1}}")]
    [InlineData("/config/brokers/<default>", "log.retention.ms", "\"-1\"}}}")]
    public void The_last_retention_deletes_nothing_while_its_znode_is_malformed(string path, string key, string end)
    {
        string start = $$"""{"version":1,"config":{"{{key}}":""";
        BrokerRig rig = new BrokerRig(1, "log.retention.check.interval.ms=500").Start();
        rig.CreateTopic(1, [1]);
        Edit(rig, path, start + "\"20000\"}}");

        Edit(rig, path, start + end);

        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.World.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal((0, 1), (rig.Offset(1, -2), rig.Offset(1, -1)));
        Edit(rig, path, start + "\"20000\"}}");
        Assert.Equal(1, rig.Offset(1, -2));
    }

    [Fact]
    public void A_value_before_trailing_bytes_applies_and_the_others_stay()
    {
        const string Path = "/config/topics/t";
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        Edit(rig, Path, """{"version":1,"config":{"min.insync.replicas":"1","flush.ms":"7"}}""");

        Edit(rig, Path, """{"version":1,"config":{"min.insync.replicas":"2"}},"flush.ms":"7"}}""");

        ImmutableSortedDictionary<string, string> values = rig[1].Image.ConfigsOf(ConfigResource.Topic("t"));
        Assert.Equal(("2", "7"), (values["min.insync.replicas"], values["flush.ms"]));
    }

    [Theory]
    [InlineData("}}}")]
    [InlineData("}")]
    public void A_compacted_topic_keeps_its_policy_while_its_znode_is_malformed(string end)
    {
        const string Start = """{"version":1,"config":{"cleanup.policy":"compact" """;
        BrokerRig rig = new BrokerRig(1).Start();
        rig.CreateTopic(1, [1]);
        Edit(rig, "/config/topics/t", Start + "}}");

        Edit(rig, "/config/topics/t", Start + end);

        ImmutableSortedDictionary<string, string> values = rig[1].Image.ConfigsOf(ConfigResource.Topic("t"));
        Assert.Equal(("compact", $"{long.MaxValue}"), (values["cleanup.policy"], values["min.compaction.lag.ms"]));
    }

    [Fact]
    public void A_malformed_znode_prolongs_no_pause_and_still_keeps_its_records()
    {
        BrokerRig rig = new BrokerRig(1, "log.retention.check.interval.ms=500").Start();
        rig.CreateTopic(1, [1]);
        Edit(rig, "/config/topics/t", """{"version":1,"config":{"retention.ms":"1000"}}}""");
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Tree.Put(ZnodePaths.RetentionPaused, null);
        rig.AwaitLine(1, "are paused");

        rig.Tree.Delete(ZnodePaths.RetentionPaused);

        rig.AwaitLine(1, "are resumed");
        rig.World.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal((0, 1), (rig.Offset(1, -2), rig.Offset(1, -1)));
    }

    [Theory]
    [InlineData("Consume")]
    [InlineData("ALTER_CONFIGS")]
    public void An_unknown_operation_grants_nothing_and_hides_no_revocation(string operation)
    {
        const string Resource = "/kafka-acl/Topic/t";
        static string Allow(string name) => $$"""
            {"version":1,"acls":[{"principal":"User:x","permissionType":"Allow","operation":"{{name}}","host":"*"}]}
            """;

        BrokerRig rig = new(1);
        rig.Tree.Put(Resource, Allow("Read"));
        rig.Start().Tree.Put(Resource, Allow(operation));
        (string path, byte[] notice) = ChangeNotices.For(Resource);
        rig.Tree.Put(path, notice, ZnodeMode.PersistentSequential);

        rig.AwaitLine(1, "Only its valid entries apply");
        rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal("Malformed:entry", Assert.Single(rig[1].Image.Acls.Values).Principal);
    }

    [Theory]
    [InlineData("Topic", 1, 1)]
    [InlineData("TOPIC", 1, 0)]
    [InlineData("Topic", 2, 0)]
    public void An_ACL_counts_only_in_the_folder_and_version_that_Kafka_reads(string folder, int version, int count)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put($"/kafka-acl/{folder}/t", $$"""
            {"version":{{version}},
             "acls":[{"principal":"User:x","permissionType":"Allow","operation":"Read","host":"*"}]}
            """);

        Assert.Equal(count, rig.Start()[1].Image.Acls.Count);
    }

    [Theory]
    [InlineData(
        ZnodePaths.PrefixedAclChanges,
        """{"version":1,"resourceType":"TOPIC","name":"t","patternType":"LITERAL"}""",
        "/kafka-acl/Topic/t")]
    [InlineData(
        ZnodePaths.ConfigChanges,
        """{"version":2,"entity_path":"topics/t","entity_type":"","entity_name":""}""",
        "/config/topics/t")]
    public void An_unusual_notice_names_its_entity(string folder, string notice, string entity) =>
        Assert.Equal(entity, ChangeNotices.Decode($"{folder}/x", Encoding.UTF8.GetBytes(notice)).Value);

    /// <param name="expiry">In units of about 32 years since 1970.</param>
    internal static string Token(int expiry) => $$"""
        {"version":2,"tokenId":"k","owner":"User%3Aeve","renewers":[],"issueTimestamp":1,
         "expiryTimestamp":{{expiry}}000000000000,"maxTimestamp":99000000000000}
        """;

    private static void Edit(BrokerRig rig, string entity, string data)
    {
        rig.Tree.Put(entity, data);
        rig.Announce(entity);
        rig.World.RunFor(TimeSpan.FromSeconds(2));
    }
}
