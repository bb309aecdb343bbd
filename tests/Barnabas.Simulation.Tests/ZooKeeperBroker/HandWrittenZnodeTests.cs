using System.Text;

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
}
