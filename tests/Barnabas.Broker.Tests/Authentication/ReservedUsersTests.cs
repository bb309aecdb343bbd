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

    private bool AdmitsOverHttp(string? user, string secret) => node.Node.Broker.CreateGateway("test").Logins
        .LogIn("SASL", user, secret, new IPEndPoint(IPAddress.Loopback, 1), "test") is not null;
}
