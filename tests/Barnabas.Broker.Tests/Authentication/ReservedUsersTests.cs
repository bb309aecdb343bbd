using System.Net;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

public sealed class ReservedUsersTests(SaslNode node) : IClassFixture<SaslNode>
{
    [Theory]
    [InlineData("SCRAM-SHA-256", "node", false)]
    [InlineData("SCRAM-SHA-256", "CN=node", false)]
    [InlineData("SCRAM-SHA-256", "admin", true)]
    [InlineData("OAUTHBEARER", "node", false)]
    public void A_namesake_of_the_nodes_is_refused_also_over_HTTP(string mechanism, string user, bool isAdmitted)
    {
        node.SetPassword(user, ScramAlgorithm.Sha256);
        using RawConnection connection = node.Connect();
        Assert.Equal(isAdmitted, connection.LogIn(mechanism, node.ClientOf(mechanism, user)).ErrorCode == 0);
        Assert.Equal(isAdmitted, AdmitsOverHttp(user, SaslNode.Password));
        Assert.Equal(isAdmitted, AdmitsOverHttp(null, node.Provider.Token(("sub", user))));
    }

    [Fact]
    public void The_nodes_log_in_with_PLAIN()
    {
        using RawConnection connection = node.Connect();
        Assert.Equal(0, connection.LogIn("PLAIN", new PlainClient("node", "node-secret")).ErrorCode);
    }

    [Theory]
    [InlineData(3600, "", "", true)]
    [InlineData(-1, "", "", false)]
    [InlineData(3600, "x\u0001auth=Bearer ", "", false)]
    [InlineData(3600, "", "\u0001a=b", false)]
    public void HTTP_takes_only_an_unexpired_token(int seconds, string before, string after, bool isAdmitted)
    {
        string token = node.Provider.Token(("exp", TestProvider.InSeconds(seconds)));
        Assert.Equal(isAdmitted, AdmitsOverHttp(null, before + token + after));
    }

    [Fact]
    public void A_login_over_HTTP_ends_with_its_token()
    {
        GatewayLogins logins = node.Node.Broker.CreateGateway("test").Logins;
        long end = TestProvider.InSeconds(3600);
        GatewayUser user =
            logins.LogIn("SASL", null, node.Provider.Token(("exp", end)), new(IPAddress.Loopback, 1), "")!;
        Assert.Equal(end * 1000, user.ExpiresAtMs);
        Assert.False(logins.HasExpired("SASL", user));
        Assert.True(logins.HasExpired("SASL", new(KafkaPrincipal.Anonymous, IPAddress.Any, null) { ExpiresAtMs = 1 }));
    }

    private bool AdmitsOverHttp(string? user, string secret) => node.Node.Broker.CreateGateway("test").Logins
        .LogIn("SASL", user, secret, new IPEndPoint(IPAddress.Loopback, 1), "test") is not null;
}
