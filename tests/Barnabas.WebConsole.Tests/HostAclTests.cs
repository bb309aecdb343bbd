using System.Net;
using Barnabas.Client;
using Barnabas.Metadata;

namespace Barnabas.WebConsole.Tests;

/// <summary>The console is no way around ACLs with a host.</summary>
public sealed class HostAclTests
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
            expected, HostLimits.Restrict(Parse(acls), principal, mayHaveGroups, IPAddress.Parse("127.0.0.2")));

    [Theory]
    [InlineData("X-Forwarded-For", "127.0.0.2", true)]
    [InlineData("X-Forwarded-For", "127.0.0.3", false)]
    [InlineData("X-Forwarded-Proto", "https", true)]
    [InlineData("Accept", "*/*", false)]
    public async Task A_new_ACL_applies_to_an_open_session(string header, string value, bool isRefused)
    {
        AclIndex acls = AclIndex.Empty;
        await using Served console = new(new ConsoleOptions
        {
            Cluster = static () => new ClientOptions { BootstrapServers = ClosedPort.Address },
            IsRestrictedByHost = (user, groups, address) => HostLimits.Restrict(acls, user, groups, address),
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
