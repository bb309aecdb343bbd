using System.Text;

using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A revocation applies even if its znode is in another encoding or has a mistake.</summary>
public sealed class MalformedAccessTests
{
    private const string Authorizer =
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users=User:ANONYMOUS\n";

    private const string Resource = "/kafka-acl/Topic/t";
    private const string Credential =
        """{"version":1,"config":{"SCRAM-SHA-256":"salt=YQ==,stored_key=YQ==,server_key=YQ==,iterations=4096"}}""";

    [Theory]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16", "")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-16BE", "")]
    [InlineData("utf-32", "\uFEFF")]
    [InlineData("utf-32BE", "")]
    public void A_denial_applies_in_each_encoding_that_Kafka_detects(string encoding, string mark)
    {
        BrokerRig rig = new BrokerRig(1).Start();

        Edit(rig, Resource, mark + Acls(Entry("josé", "Deny")), Encoding.GetEncoding(encoding));

        Assert.Equal(["User:josé"], Principals(rig));
        Assert.Empty(rig[1].Problems);
    }

    [Theory]
    [InlineData("josé", "Malformed:entry")]
    [InlineData(@"\ud83d", "Malformed:entry User:denied")]
    public void A_name_that_is_not_Unicode_hides_no_revocation(string name, string expected)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put(Resource, Acls(Entry("revoked")));

        Edit(rig.Start(), Resource, Acls(Entry(name), Entry("denied", "Deny")), Encoding.Latin1);

        Assert.Equal(expected.Split(' '), Principals(rig));
    }

    [Theory]
    [InlineData("")]
    [InlineData("revoked")]
    public void A_password_that_is_overwritten_with_other_text_is_revoked(string text)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put("/config/users/eve", Credential);
        Assert.Single(rig.Start()[1].Image.ScramCredentials);

        Edit(rig, "/config/users/eve", $$"""{"version":1,"config":{"SCRAM-SHA-256":"{{text}}"} }""");

        Assert.Empty(rig[1].Image.ScramCredentials);
        Assert.Contains("Only the credentials", Assert.Single(rig[1].Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "Consume", "")]
    [InlineData("t", "Consume", "")]
    [InlineData("t", "Read", ",more]}")]
    public void A_principal_is_deleted_and_what_cannot_be_read_stays(string? name, string operation, string rest)
    {
        BrokerRig rig = new BrokerRig(1, Authorizer).Start();
        string other = Entry("other", "Deny", operation);
        Edit(rig, Resource, Acls(Entry("revoked"), other) + rest);

        DeleteAclsResponse response = rig.Ask<DeleteAclsResponse>(1, Deletion(name, "User:revoked"), 3);

        Assert.Single(response.FilterResults[0].MatchingAcls);
        Assert.Equal(Acls(other) + rest, rig.Tree.Get(Resource)!.Text);
        Assert.DoesNotContain("User:revoked", Principals(rig));
    }

    [Theory]
    [InlineData("other", "", true)]
    [InlineData("denied", "", false)]
    [InlineData("other", ",more]}", false)]
    public void The_deletion_of_a_denial_applies_or_is_refused(string ofUnreadable, string rest, bool applies)
    {
        BrokerRig rig = new BrokerRig(2, Authorizer).Start();
        Edit(rig, Resource, Acls(Entry("denied", "Deny"), Entry(ofUnreadable, "Deny", "Consume")) + rest);

        DeleteAclsResponse response = rig.Ask<DeleteAclsResponse>(2, Deletion("t", "User:denied"), 3);
        rig.World.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal(applies, response.FilterResults[0].ErrorCode == 0);
        Assert.Equal(applies, !Principals(rig).Contains("User:denied"));
    }

    [Fact]
    public void A_denial_that_is_misspelled_afterwards_stays()
    {
        BrokerRig rig = new(1);
        rig.Tree.Put(Resource, Acls(Entry("denied", "Deny"), Entry("released", "Deny")));

        Edit(rig.Start(), Resource, Acls(Entry("denied", "Deny", "Consume")));

        Assert.Equal(["Malformed:entry", "User:denied"], Principals(rig));
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("User:revoked", 1)]
    public void A_deletion_that_may_match_what_cannot_be_read_is_refused(string? principal, int missingBytes)
    {
        BrokerRig rig = new BrokerRig(1, Authorizer).Start();
        string data = Acls(Entry("revoked"), Entry("other", "Deny", "Consume"))[..^missingBytes];
        Edit(rig, Resource, data);

        DeleteAclsResponse response = rig.Ask<DeleteAclsResponse>(1, Deletion("t", principal), 3);

        Assert.Contains("repair the znode", response.FilterResults[0].ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(data, rig.Tree.Get(Resource)!.Text);
    }

    [Theory]
    [InlineData("/config/users/eve")]
    [InlineData("/config/users/eve@corp")]
    public void A_quorum_clears_malformed_grants_and_passwords_that_it_does_not_have(string user)
    {
        DualWriteRig rig = new DualWriteRig().Migrate();
        Edit(rig.Cluster, Resource, Acls(Entry("revoked"), Entry("other", "Allow", "Consume")));
        Edit(rig.Cluster, user, Credential + "}");
        Assert.Contains("User:revoked", Principals(rig.Cluster));
        Assert.Single(rig.Cluster[1].Image.ScramCredentials);

        rig.Quorum.Restart();
        rig.Quorum.WaitFor(MigrationPhases.DualWrite);

        rig.Cluster.Await(() => rig.Cluster[1].Image is { Acls.Count: 0, ScramCredentials.Count: 0 });
        rig.Quorum.AssertSameMetadata();
    }

    private static string Entry(string user, string permission = "Allow", string operation = "Read") =>
        $$"""{"principal":"User:{{user}}","permissionType":"{{permission}}","operation":"{{operation}}","host":"*"}""";

    private static string Acls(params string[] entries) => $$"""{"version":1,"acls":[{{string.Join(',', entries)}}]}""";

    private static List<string> Principals(BrokerRig rig) =>
        [.. rig[1].Image.Acls.Values.Select(static acl => acl.Principal).Order(StringComparer.Ordinal)];

    private static DeleteAclsRequest Deletion(string? name, string? principal)
    {
        DeleteAclsRequest request = new();
        request.Filters.Add(new()
        {
            ResourceTypeFilter = 2,
            ResourceNameFilter = name,
            PatternTypeFilter = 3,
            PrincipalFilter = principal,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });
        return request;
    }

    private static void Edit(BrokerRig rig, string entity, string data, Encoding? encoding = null)
    {
        rig.Tree.Put(entity, (encoding ?? Encoding.UTF8).GetBytes(data), default);
        rig.Announce(entity);
        rig.World.RunFor(TimeSpan.FromSeconds(2));
    }
}
