using Barnabas.Protocol;
using Barnabas.ZooKeeper;

using static Barnabas.Simulation.Tests.HandWrittenZnodeTests;

namespace Barnabas.Simulation.Tests;

/// <summary>A broker that has missed a notice admits only those whom both it and the tree admit.</summary>
public sealed class MissedRevocationTests
{
    private const string Authorizer =
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users=User:ANONYMOUS\n";

    private const string AclPath = "/kafka-acl/Topic/t";
    private const string PrefixedAclPath = "/kafka-acl-extended/prefixed/Topic/t";
    private const string UserPath = "/config/users/eve";
    private const string TokenPath = "/delegation_token/tokens/k";

    public enum Miss
    {
        Purged,
        BelowCopyThatIsSkipped,
        BelowCopyThatCannotBeSkipped,
        ReusedNumber,
        FolderDeletedBetweenSessions,
        FolderRecreatedBetweenSessions,
    }

    public static TheoryData<Miss> Misses => [.. Enum.GetValues<Miss>()];

    [Theory]
    [MemberData(nameof(Misses))]
    public void Grants_end_and_denials_begin_but_not_the_reverse(Miss miss)
    {
        string before = Acls("Allow kept", "Allow revoked", "Deny lifted");
        BrokerRig rig = Started(Authorizer, (AclPath, before), (PrefixedAclPath, before));
        string after = Acls("Allow kept", "Allow granted", "Deny denied");

        Change(rig, AclPath, after, miss);
        Change(rig, PrefixedAclPath, after, miss);

        Assert.Equal(["denied", "denied", "kept", "kept", "lifted", "lifted"], Principals(rig));
        Assert.Contains(rig[1].Problems, static text => text.Contains(AclPath, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Miss.Purged, null)]
    [InlineData(Miss.Purged, "Yg==")]
    [InlineData(Miss.BelowCopyThatIsSkipped, null)]
    [InlineData(Miss.BelowCopyThatCannotBeSkipped, "Yg==")]
    [InlineData(Miss.ReusedNumber, null)]
    public void A_deleted_or_changed_password_ends(Miss miss, string? key)
    {
        BrokerRig rig = Started("", (UserPath, Credential("YQ==")), ("/config/users/other", Credential("YQ==")));

        Change(rig, UserPath, key is null ? """{"version":1,"config":{}}""" : Credential(key), miss);

        Assert.Equal("other", Assert.Single(rig[1].Image.ScramCredentials.Values).Name);
        rig.AwaitLine(1, $"revocations that it found in {UserPath}");
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(8, 8)]
    [InlineData(10, 9)]
    public void A_token_ends_at_the_earlier_time(int? stored, int? expected)
    {
        BrokerRig rig = Started("", (TokenPath, Token(9)));

        Change(rig, TokenPath, stored is { } expiry ? Token(expiry) : null, Miss.Purged);

        Assert.Equal(
            expected * 1_000_000_000_000, rig[1].Image.DelegationTokens.GetValueOrDefault("k")?.ExpirationTimestamp);
        Assert.Equal(stored == expected ? 0 : 1, rig[1].Problems.Count);
    }

    [Theory]
    [InlineData(null, "Allow b")]
    [InlineData("Allow a", "Allow b")]
    [InlineData("Allow a", null)]
    public void A_resource_is_not_left_open_to_everyone(string? before, string? after)
    {
        BrokerRig rig = Started(
            Authorizer + "allow.everyone.if.no.acl.found=true", (AclPath, before is null ? Acls() : Acls(before)));

        Change(rig, AclPath, after is null ? null : Acls(after), Miss.Purged);

        AccessControlEntryRecord placeholder = Assert.Single(rig[1].Image.Acls.Values);
        Assert.Equal(("Unannounced:entry", "t"), (placeholder.Principal, placeholder.ResourceName));
        rig.Announce(AclPath);
        rig.Await(() => rig[1].Problems.Count == 0);
        Assert.Equal(after is null ? [] : ["b"], Principals(rig));
    }

    [Theory]
    [InlineData("old notice")]
    [InlineData("recreated folder")]
    [InlineData("copy that is skipped")]
    public void An_export_locks_nobody_out(string with)
    {
        BrokerRig rig = Started(Authorizer, (AclPath, Acls("Allow kept")));
        (string prefix, byte[] notice) = ChangeNotices.For(AclPath);

        rig.Tree.Delete(AclPath);
        if (with == "old notice")
        {
            rig.Tree.Delete($"{prefix}{0:D10}");
            rig.World.RunFor(TimeSpan.FromSeconds(1));
            rig.Tree.Put($"{prefix}{0:D10}", notice, default);
        }
        else if (with == "recreated folder")
        {
            rig.Tree.Delete(ZnodePaths.LiteralAclChanges);
            rig.Tree.Put(ZnodePaths.LiteralAclChanges, null);
        }
        else
        {
            rig.Tree.Put(ZnodePaths.TopicConfigs, null);
            rig.Tree.Put($"{prefix}{600:D10}", ChangeNotices.For("/kafka-acl/Topic/other").Data, default);
        }

        rig.AwaitLine(1, $"does not use what ZooKeeper has in {AclPath}");
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(["kept"], Principals(rig));
    }

    [Fact]
    public void During_a_pause_a_revocation_below_a_copied_notice_applies()
    {
        BrokerRig rig = Started(Authorizer, (AclPath, Acls("Allow revoked")));
        rig.Tree.Put(ZnodePaths.TopicConfigs, null);
        rig.AwaitLine(1, "are paused");

        Change(rig, AclPath, null, Miss.BelowCopyThatIsSkipped);

        Assert.Empty(rig[1].Image.Acls);
    }

    private static string Credential(string key) => $$"""
        {"version":1,"config":{"SCRAM-SHA-256":"salt=YQ==,stored_key={{key}},server_key=YQ==,iterations=4096"} }
        """;

    /// <param name="entries">Each a permission and a user.</param>
    private static string Acls(params string[] entries)
    {
        IEnumerable<string> items = entries.Select(static entry => entry.Split(' ')).Select(static words =>
            $$"""{"principal":"User:{{words[1]}}","permissionType":"{{words[0]}}","operation":"Read","host":"*"}""");
        return $$"""{"version":1,"acls":[{{string.Join(',', items)}}]}""";
    }

    private static List<string> Principals(BrokerRig rig) =>
        [.. rig[1].Image.Acls.Values.Select(static acl => acl.Principal.Split(':')[1]).Order()];

    private static BrokerRig Started(string properties, params (string Path, string Data)[] entities)
    {
        BrokerRig rig = new(1, properties);
        foreach ((string path, string data) in entities)
        {
            rig.Tree.Put(path, data);
            rig.Announce(path);
        }

        return rig.Start();
    }

    /// <param name="data">Null deletes the znode.</param>
    private static void Change(BrokerRig rig, string entity, string? data, Miss miss)
    {
        string prefix = ChangeNotices.For(entity).Path;
        string folder = ZnodePaths.ParentOf(prefix);
        switch (miss)
        {
            case Miss.BelowCopyThatIsSkipped:
                rig.Tree.Put($"{prefix}{600:D10}", [], default);
                bool isSkipping = false;
                rig.Tree.LoseRequest = writes => isSkipping |= writes.Any(write => write.Path == $"{folder}/skipped");
                rig.Await(() => isSkipping);
                rig.Tree.LoseRequest = static _ => false;
                break;
            case Miss.BelowCopyThatCannotBeSkipped:
                rig.Tree.Put($"{prefix}{2_000_000:D10}", [], default);
                rig.World.RunFor(TimeSpan.FromSeconds(1));
                break;
            case Miss.ReusedNumber:
                rig.Tree.Delete(folder);
                rig.Tree.Put(folder, null);
                rig.World.RunFor(TimeSpan.FromSeconds(1));
                break;
            default:
                rig.Tree.ExpireOwnerOf("/brokers/ids/1");
                break;
        }

        if (data is null)
        {
            rig.Tree.Delete(entity);
        }
        else
        {
            rig.Tree.Put(entity, data);
        }

        string notice = rig.Announce(entity);
        if (miss is Miss.Purged or Miss.FolderDeletedBetweenSessions or Miss.FolderRecreatedBetweenSessions)
        {
            rig.Tree.Delete(miss == Miss.Purged ? notice : folder);
        }

        if (miss == Miss.FolderRecreatedBetweenSessions)
        {
            rig.Tree.Put(folder, null);
        }

        rig.World.RunFor(TimeSpan.FromSeconds(5));
    }
}
