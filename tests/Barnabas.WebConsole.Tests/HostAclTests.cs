using System.Net;
using Barnabas.Metadata;

namespace Barnabas.WebConsole.Tests;

/// <summary>The console is no way around ACLs with a host.</summary>
[Collection(nameof(OpenNode))]
public sealed class HostAclTests(OpenNode node)
{
    [Theory]
    [InlineData("Allow User:ann * Read;Deny User:ann * Write", false)]
    [InlineData("Deny User:ann 127.0.0.2 Read", true)]
    [InlineData("Deny User:* 127.0.0.0/30 Read", true)]
    [InlineData("Deny User:ann 127.0.0.3 Read;Deny User:bob 127.0.0.2 Read", false)]
    [InlineData("Allow User:ann 127.0.0.2 Read", false)]
    [InlineData("Allow User:ann 127.0.0.1 Read;Allow User:ann 127.0.0.2 Write", true)]
    [InlineData("Allow User:ann 127.0.0.1 Read;Allow User:* 127.0.0.2 All", false)]
    [InlineData("Deny Group:a 127.0.0.2 Read", false)]
    [InlineData("Deny Group:a 127.0.0.2 Read", true, true)]
    [InlineData("Allow User:ann 127.0.0.1 Read;Allow Group:a * Read", true, true)]
    [InlineData("Deny User:bob 127.0.0.2 Read", true, true, null)]
    public void Fewer_rights_than_elsewhere_are_a_restriction(
        string acls, bool expected, bool mayHaveGroups = false, string? principal = "User:ann") =>
        Assert.Equal(
            expected,
            HostLimits.Restrict(Parse(acls), principal, mayHaveGroups ? null : [], IPAddress.Parse("127.0.0.2"), null));

    [Theory]
    [InlineData("Allow User:* 127.0.0.9 Read", false)]
    [InlineData("Allow User:* 127.0.0.5 Read", true)]
    [InlineData("Deny User:* 127.0.0.0/24 Read", false)]
    [InlineData("Deny User:* 127.0.0.0/30 Read", true)]
    [InlineData("Deny Group:a 127.0.0.2 Read", true)]
    [InlineData("Deny Group:b 127.0.0.2 Read", false)]
    public void Only_what_the_user_gains_through_the_console_counts(string acls, bool expected)
    {
        IPAddress[] console = [IPAddress.Loopback, IPAddress.Parse("127.0.0.5")];
        Assert.Equal(
            expected, HostLimits.Restrict(Parse(acls), "User:ann", ["a"], IPAddress.Parse("127.0.0.2"), console));
    }

    [Fact]
    public void All_brokers_must_report_an_address_and_the_same_groups()
    {
        Assert.Null(SessionIdentity.Of([new() { ClientAddress = "::1" }, new()]).Addresses);
        Assert.Null(SessionIdentity.Of(
            [new() { ClientAddress = "::1", UserGroups = ["a"] }, new() { ClientAddress = "::1" }]).Groups);
    }

    [Theory]
    [InlineData("X-Forwarded-For", "127.0.0.2", true)]
    [InlineData("X-Forwarded-For", "127.0.0.3", false)]
    [InlineData("X-Forwarded-Proto", "https", true)]
    [InlineData("Accept", "*/*", false)]
    public async Task A_new_ACL_applies_to_an_open_session(string header, string value, bool isRefused)
    {
        AclIndex acls = Parse("Allow User:* 127.0.0.9 Read");
        await using Served console = new(Served.OptionsFor(node.Cluster) with
        {
            IsRestrictedByHost = (user, groups, address, own) => HostLimits.Restrict(acls, user, groups, address, own),
        });
        using Browser browser = new(console.Address);

        // Without its parameters, this route fails before it asks a broker.
        string admitted = await browser.ErrorAsync("records", null, (header, value));
        Assert.StartsWith("400", admitted);
        acls = Parse("Deny User:ANONYMOUS 127.0.0.2 Read");
        string later = await browser.ErrorAsync("records", null, (header, value));
        Assert.Equal(isRefused ? "403 forbidden" : admitted, later);
    }

    private static AclIndex Parse(string acls) => AclIndex.Of(
        acls.Split(';').Select(static acl => acl.Split(' ')).Select(static words => new AccessControlEntry(
            ResourceType.Topic,
            "t",
            PatternType.Literal,
            words[1],
            words[2],
            Enum.Parse<AccessOperation>(words[3]),
            Enum.Parse<AclPermissionType>(words[0]))));
}
