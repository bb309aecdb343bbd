using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A running broker follows the notices, and deletes by no value that was not announced.</summary>
public sealed class ChangeNoticeTests
{
    private const string Properties = """
        log.retention.ms=20000
        log.retention.check.interval.ms=500
        authorizer.class.name=kafka.security.authorizer.AclAuthorizer
        super.users=User:ANONYMOUS
        """;

    private const string Config = "/config/topics/t";
    private const string AclPath = "/kafka-acl/Topic/t";
    private const string PrefixedAclPath = "/kafka-acl-extended/prefixed/Topic/t";
    private const string SmallMessages = """{"version":1,"config":{"retention.ms":"-1","max.message.bytes":"900"}}""";
    private const string Acl =
        """{"version":1,"acls":[{"principal":"User:x","permissionType":"Allow","operation":"Read","host":"*"}]}""";

    [Theory]
    [InlineData("new session")]
    [InlineData("malformed notice")]
    [InlineData("many notices")]
    [InlineData("lost notice")]
    [InlineData("validation")]
    [InlineData("other ACLs")]
    public void What_a_tool_has_written_without_a_notice_deletes_nothing_and_admits_nobody(string occasion)
    {
        BrokerRig rig = WithRecord("-1");
        rig.Tree.Put(Config, Retention("10000"));
        rig.Tree.Put(AclPath, Acl);

        switch (occasion)
        {
            case "new session":
                rig.Tree.ExpireOwnerOf("/brokers/ids/1");
                break;
            case "malformed notice":
                rig.Tree.Put(ChangeNotices.For(Config).Path, [], ZnodeMode.PersistentSequential);
                break;
            case "many notices":
                Enumerable.Range(0, 1001).ToList().ForEach(_ => rig.Announce("/config/topics/other"));
                break;
            case "lost notice":
                rig.Tree.ExpireOwnerOf("/brokers/ids/1");
                rig.Tree.Delete(rig.Announce("/config/topics/other"));
                break;
            case "validation":
                SetRetention(rig, 1, "-1", validateOnly: true);
                break;
            default:
                DeleteAclsOf(rig, "User:other");
                break;
        }

        AssertKept(rig, 1);
        Assert.Empty(rig[1].Image.Acls);
    }

    [Theory]
    [InlineData("20000", "900000", "900000")]
    [InlineData("900000", "20000", "900000")]
    [InlineData("900000", null, "-1")]
    public void After_a_lost_notice_the_longer_retention_applies(string used, string? stored, string expected)
    {
        BrokerRig rig = WithRecord(used);

        rig.Tree.Put(Config, stored is null ? """{"version":1,"config":{}}""" : Retention(stored));
        rig.Tree.Delete(rig.Announce(Config));

        AssertKept(rig, 1);
        Assert.Equal(expected, rig[1].Image.ConfigsOf(ConfigResource.Topic("t"))["retention.ms"]);
        Assert.Equal(stored == expected ? 0 : 1, rig[1].Problems.Count);
        SetRetention(rig, 1, "20000");
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(1, rig.Offset(1, -2));
        Assert.Empty(rig[1].Problems);
    }

    [Fact]
    public void The_warning_about_a_configuration_ends_with_its_topic()
    {
        BrokerRig rig = WithRecord("365d");
        Assert.Single(rig[1].Problems);

        rig.Tree.Put(ZnodePaths.DeleteTopic("t"), null);

        rig.Await(() => rig[1].Problems.Count == 0);
    }

    [Fact]
    public void An_ACL_is_revoked_if_the_deletion_is_repeated()
    {
        BrokerRig rig = new(2, Properties);
        rig.Tree.Put(AclPath, Acl);
        Assert.Single(rig.Start()[2].Image.Acls);
        rig.Tree.Delete(AclPath);

        DeleteAclsOf(rig, "User:x");

        rig.Await(() => rig.Brokers.All(static broker => broker.Image.Acls.Count == 0 && broker.Problems.Count == 0));
    }

    [Theory]
    [InlineData(AclPath, Acl, false)]
    [InlineData(AclPath, Acl, true)]
    [InlineData(PrefixedAclPath, Acl, false)]
    [InlineData(PrefixedAclPath, Acl, true)]
    [InlineData(Config, SmallMessages, false)]
    [InlineData(Config, SmallMessages, true)]
    public void After_a_lost_or_imported_notice_an_export_waits_for_a_restart(string path, string data, bool isImported)
    {
        BrokerRig rig = WithRecord("-1");
        bool IsApplied() => rig[1].Image.Acls.Count > 0
            || rig[1].Image.ConfigsOf(ConfigResource.Topic("t")).ContainsKey("max.message.bytes");
        string notice = rig.Announce(path);
        rig.World.RunFor(TimeSpan.FromSeconds(1));

        rig.Tree.Put(path, data);
        if (isImported)
        {
            rig.Tree.Delete(ZnodePaths.ParentOf(notice));
            rig.Tree.Put($"{ChangeNotices.For(path).Path}0000000000", ChangeNotices.For(path).Data, default);
        }
        else
        {
            rig.Tree.ExpireOwnerOf("/brokers/ids/1");
            rig.Tree.Delete(rig.Announce(path));
        }

        AssertKept(rig, 1);
        Assert.False(IsApplied());
        Assert.Contains(rig[1].Problems, problem => problem.Contains(path, StringComparison.Ordinal));
        rig.Close(1);
        rig.Start(1);
        Assert.True(IsApplied());
    }

    [Fact]
    public void In_a_new_folder_a_broker_follows_its_own_changes_and_numbers_that_it_has_not_seen()
    {
        BrokerRig rig = new(2, Properties);
        rig.Tree.Put(AclPath, Acl);
        rig.Announce(AclPath);
        rig.Start().Tree.Delete(ZnodePaths.LiteralAclChanges);
        rig.Tree.Put(ZnodePaths.LiteralAclChanges, null);
        rig.World.RunFor(TimeSpan.FromSeconds(1));

        CreateAclsRequest request = new();
        request.Creations.Add(new()
        {
            ResourceType = 2,
            ResourceName = "t",
            ResourcePatternType = 3,
            Principal = "User:y",
            Host = "*",
            Operation = 3,
            PermissionType = 3,
        });
        Assert.Equal(0, rig.Ask<CreateAclsResponse>(1, request, 3).Results[0].ErrorCode);
        Assert.Equal(2, rig[1].Image.Acls.Count);
        rig.AwaitLine(2, "restart the broker");
        Assert.Single(rig[2].Image.Acls);

        rig.Announce(AclPath);
        rig.Await(() => rig[2].Image.Acls.Count == 2 && rig[2].Problems.Count == 0);
    }

    /// <summary>Notices are deleted after 15 minutes, which the recovery of the logs can take.</summary>
    [Fact]
    public void An_ACL_is_revoked_if_its_notice_is_lost_during_the_start()
    {
        BrokerRig rig = WithRecord("-1");
        rig.Close(1);
        rig.Tree.Put(AclPath, Acl);
        rig[1].Start();
        rig.Await(() => rig[1].Image.Acls.Count == 1 && rig[1].Image.Topics.TryGet("t", out _));

        rig.Tree.Delete(AclPath);
        rig.Tree.Delete(rig.Announce(AclPath));

        rig.Await(() => rig[1].IsReady && rig[1].Image.Acls.Count == 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_unreadable_notice_or_folder_is_read_again(bool isFolder)
    {
        BrokerRig rig = WithRecord("-1");
        rig.Tree.Put(AclPath, Acl);
        string notice = rig.Announce(AclPath);
        string path = isFolder ? ZnodePaths.ParentOf(notice) : notice;
        rig.Tree.ExpireOwnerOf("/brokers/ids/1");
        rig.Tree.SetAcl(0, path, [new(ZnodePermissions.Write, "world", "anyone")]);
        rig.AwaitLine(1, "cannot be read from ZooKeeper");
        Assert.Empty(rig[1].Image.Acls);

        rig.Tree.SetAcl(0, path, ZnodeAcl.Open);

        rig.Await(() => rig[1].Image.Acls.Count == 1 && rig[1].Problems.Count == 0);
    }

    /// <summary>Apache Kafka writes the notice after the znode, and can fail in between.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_value_that_is_stored_already_reaches_all_brokers_when_it_is_set(int lostWrites)
    {
        BrokerRig rig = WithRecord("20000", brokers: 2);
        rig.Tree.Put(Config, Retention("-1"));
        rig.Tree.LoseRequest = writes =>
            writes.Any(static write => write.Path == ChangeNotices.For(Config).Path) && lostWrites-- > 0;

        SetRetention(rig, 2, "-1");

        AssertKept(rig, 1);
    }

    [Fact]
    public void A_znode_that_cannot_be_read_delays_no_other_change()
    {
        const string Other = "/config/topics/other";
        BrokerRig rig = WithRecord("20000");
        rig.Tree.Put(Other, Retention("1"));
        rig.Tree.SetAcl(0, Other, [new(ZnodePermissions.Write, "world", "anyone")]);
        rig.Announce(Other);
        rig.AwaitLine(1, "cannot be read from ZooKeeper");

        rig.Configure(Retention("-1"));

        AssertKept(rig, 1);
        rig.Tree.SetAcl(0, Other, ZnodeAcl.Open);
        rig.Await(() => rig[1].Problems.Count == 0 && !rig[1].Image.ConfigsOf(ConfigResource.Topic("other")).IsEmpty);
    }

    [Fact]
    public void The_first_log_of_a_topic_on_a_broker_has_the_stored_configuration()
    {
        BrokerRig rig = WithRecord("20000", brokers: 2);
        rig.Tree.Put(Config, Retention("-1"));

        rig.Tree.Put(
            ZnodePaths.ReassignPartitions,
            """{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2]}]}""");

        AssertKept(rig, 2);
    }

    /// <summary>As when the znodes are deleted by hand, and a client has the topic created again.</summary>
    [Fact]
    public void Logs_do_not_get_the_defaults_of_another_topic_with_their_name()
    {
        BrokerRig rig = WithRecord("-1");
        byte[]? original = rig.Tree.Get(ZnodePaths.Topic("t"))!.Data;

        rig.Tree.Delete(Config);
        rig.Tree.Put(ZnodePaths.Topic("t"), """{"topic_id":"cHJpY2VzLXRvcGljLWlkMQ","partitions":{"0":[1]}}""");
        rig.AwaitLine(1, "which are kept");
        rig.World.RunFor(TimeSpan.FromMinutes(1));
        rig.Tree.Put(ZnodePaths.Topic("t"), original, default);
        rig.Tree.Delete(ZnodePaths.Controller);

        AssertKept(rig, 1);
    }

    [Fact]
    public void An_export_between_two_sessions_is_recognized()
    {
        BrokerRig rig = WithRecord("-1");

        rig.Tree.ExpireOwnerOf("/brokers/ids/1");
        rig.Tree.Put(ZnodePaths.TopicConfigs, null);
        rig.Tree.Put(AclPath, Acl);
        rig.Tree.Delete(rig.Announce("/kafka-acl/Topic/other"));

        AssertKept(rig, 1);
        Assert.NotNull(rig.Tree.Get(ZnodePaths.RetentionPaused));
        Assert.Empty(rig[1].Image.Acls);
    }

    /// <summary>A quorum ends the pause without knowing whether the tool is done.</summary>
    [Fact]
    public void The_rest_of_an_export_is_not_taken_after_the_pause()
    {
        BrokerRig rig = WithRecord("-1");
        rig.Tree.Put(ZnodePaths.TopicConfigs, null);
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        rig.Tree.Delete(ZnodePaths.RetentionPaused);
        rig.World.RunFor(TimeSpan.FromSeconds(3));

        rig.Tree.ExpireOwnerOf("/brokers/ids/1");
        rig.Tree.Put(AclPath, Acl);
        rig.Tree.Delete(rig.Announce("/kafka-acl/Topic/other"));

        rig.Await(() => rig.Tree.Get(ZnodePaths.RetentionPaused) is not null);
        Assert.Empty(rig[1].Image.Acls);
    }

    [Theory]
    [InlineData(AclPath, Acl)]
    [InlineData(Config, """{"version":1,"config":{"retention.ms":"10000"}}""")]
    public void A_broker_that_started_during_the_pause_takes_no_export_at_its_end(string path, string data)
    {
        BrokerRig rig = WithRecord("-1");
        rig.Close(1);
        rig.Tree.Put(ZnodePaths.RetentionPaused, null);
        rig.Start(1);
        rig.Tree.Put(path, data);

        rig.Tree.Delete(ZnodePaths.RetentionPaused);

        AssertKept(rig, 1);
        Assert.Empty(rig[1].Image.Acls);
        Assert.Contains(rig[1].Problems, problem => problem.Contains(path, StringComparison.Ordinal));
    }

    [Fact]
    public void An_ACL_is_revoked_on_all_brokers_although_a_copied_notice_has_a_higher_number()
    {
        BrokerRig rig = new(2, Properties);
        rig.Tree.Put(AclPath, Acl);
        rig.Tree.Put($"{ChangeNotices.For(AclPath).Path}0000000500", ChangeNotices.For(AclPath).Data, default);
        Assert.Single(rig.Start()[2].Image.Acls);

        DeleteAclsOf(rig, "User:x");

        rig.Await(() => rig[2].Image.Acls.Count == 0);
    }

    [Theory]
    [InlineData(600, false)]
    [InlineData(2_000_000, true)]
    public void An_imported_notice_below_a_copied_one_is_not_followed(int copied, bool warns)
    {
        BrokerRig rig = new(1, Properties);
        (string prefix, byte[] notice) = ChangeNotices.For(AclPath);
        rig.Tree.Put($"{prefix}{copied:D10}", notice, default);
        rig.Start().World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(
            warns, rig[1].Problems.Any(static text => text.Contains("Delete the children", StringComparison.Ordinal)));

        rig.Tree.Put(AclPath, Acl);
        rig.Tree.Put($"{prefix}0000000001", notice, default);

        rig.AwaitLine(1, $"does not use what ZooKeeper has in {AclPath}");
        Assert.Empty(rig[1].Image.Acls);
    }

    private static string Retention(string ms) => $$"""{"version":1,"config":{"retention.ms":"{{ms}}"} }""";

    private static BrokerRig WithRecord(string retentionMs, int brokers = 1)
    {
        BrokerRig rig = new BrokerRig(brokers, Properties).Start();
        rig.CreateTopic(1, [1]);
        rig.Configure(Retention(retentionMs));
        rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        return rig;
    }

    private static void SetRetention(BrokerRig rig, int broker, string ms, bool validateOnly = false)
    {
        IncrementalAlterConfigsRequest request = new() { ValidateOnly = validateOnly };
        request.Resources.Add(
            new() { ResourceType = 2, ResourceName = "t", Configs = [new() { Name = "retention.ms", Value = ms }] });
        Assert.Equal(0, rig.Ask<IncrementalAlterConfigsResponse>(broker, request, 1).Responses[0].ErrorCode);
    }

    private static void DeleteAclsOf(BrokerRig rig, string principal)
    {
        DeleteAclsRequest request = new();
        request.Filters.Add(new()
        {
            ResourceTypeFilter = 1,
            ResourceNameFilter = null,
            PatternTypeFilter = 1,
            PrincipalFilter = principal,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });
        Assert.Equal(0, rig.Ask<DeleteAclsResponse>(1, request, 3).FilterResults[0].ErrorCode);
    }

    private static void AssertKept(BrokerRig rig, int broker)
    {
        rig.World.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal((0, 1), (rig.Offset(broker, -2), rig.Offset(broker, -1)));
    }
}
