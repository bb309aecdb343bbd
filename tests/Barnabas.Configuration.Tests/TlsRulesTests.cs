using System.Security.Authentication;
using Barnabas.Kernel;

namespace Barnabas.Configuration.Tests;

public class TlsRulesTests
{
    private const string Node = """
        process.roles=broker
        node.id=1
        listeners=A://localhost:1,B://localhost:2
        listener.security.protocol.map=A:SSL,B:SASL_SSL,CONTROLLER:SSL
        inter.broker.listener.name=A
        controller.listener.names=CONTROLLER
        controller.quorum.voters=2@localhost:3
        ssl.keystore.location=/key

        """;

    [Fact]
    public void A_broker_also_uses_TLS_towards_a_listener_that_it_does_not_have() => Assert.Equal(
        [("A", true, true), ("B", true, false), ("CONTROLLER", false, true)],
        Parse("").Configuration!.TlsLinks.Select(static link => (link.Name, link.Serves, link.Connects)));

    [Fact]
    public void The_prefix_of_a_listener_takes_precedence()
    {
        TlsValues[] values = Values("ssl.client.auth=required\nlistener.name.a.ssl.enabled.protocols=TLSv1.1,TLSv1.2\n"
            + "listener.name.controller.ssl.endpoint.identification.algorithm=");
        Assert.Equal(
            [TlsClientAuth.Required, TlsClientAuth.None], values[..2].Select(static tlsValues => tlsValues.ClientAuth));
        Assert.Equal(
            [SslProtocols.Tls12, SslProtocols.Tls12 | SslProtocols.Tls13],
            values[..2].Select(static tlsValues => tlsValues.Protocols));
        Assert.Equal([true, true, false], values.Select(static tlsValues => tlsValues.ChecksHostName));
        Assert.Equal(TlsClientAuth.Requested, Values("listener.name.b.ssl.client.auth=requested")[1].ClientAuth);
    }

    [Theory]
    [InlineData("ssl.engine.factory.class=com.example.Factory", "plug-ins")]
    [InlineData("listener.name.b.ssl.engine.factory.class=com.example.Factory", "plug-ins")]
    [InlineData("ssl.trustmanager.algorithm=Spiffe", "plug-ins")]
    [InlineData("security.providers=com.example.Provider", "plug-ins")]
    [InlineData("ssl.keystore.type=PKCS11", "allowed: JKS")]
    [InlineData("listener.name.a.ssl.client.auth=yes", "required")]
    [InlineData("ssl.enabled.protocols=TLSv1.1", "must contain")]
    [InlineData("ssl.cipher.suites=ECDHE-RSA-AES128-GCM-SHA256", "no standard name")]
    [InlineData("ssl.keystore.key=hush", "set together")]
    public void A_setting_that_cannot_be_applied_is_refused_once(string line, string cause)
    {
        ConfigProblem problem = Assert.Single(Parse(line).Problems);
        Assert.Equal(line.Split('=')[0], problem.Key);
        Assert.Contains(cause, problem.Message);
        Assert.DoesNotContain("hush", problem.Message);
    }

    [Theory]
    [InlineData("listener.name.A.ssl.client.auth=required", "lower case")]
    [InlineData("listener.name.c.ssl.client.auth=required", "no listener C")]
    [InlineData("listener.name.a.ssl.clientauth=required", "no key")]
    [InlineData("ssl.client.auth=required", "set listener.name.b.ssl.client.auth")]
    public void A_setting_that_does_not_apply_is_noted(string line, string cause) =>
        Assert.Contains(cause, Assert.Single(Parse(line).Notes).Message);

    private static NodeConfigurationResult Parse(string lines) =>
        NodeConfiguration.Parse(PropertiesFile.Parse(Node + lines));

    private static TlsValues[] Values(string lines)
    {
        NodeConfiguration node = Parse(lines).Configuration!;
        return [.. node.TlsLinks.Select(link => TlsValues.Of(link, BrokerConfigs.Of(node)))];
    }
}
