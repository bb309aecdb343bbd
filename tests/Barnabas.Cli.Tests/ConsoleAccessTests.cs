using Barnabas.Configuration;

namespace Barnabas.Cli.Tests;

/// <summary>Whether a node serves the console, and through which listener.</summary>
public class ConsoleAccessTests
{
    private const string Everywhere = "barnabas.metrics.listener=0.0.0.0:9404;";
    private const string Sasl = "listener.security.protocol.map=IN:PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT;";
    private const string Tls = "listener.security.protocol.map=IN:PLAINTEXT,OUT:SSL,CONTROLLER:PLAINTEXT;"
        + "ssl.keystore.location=node.p12;";

    [Theory]
    [InlineData("", "IN, local")]
    [InlineData("barnabas.metrics.listener=localhost:9404", "IN, local")]
    [InlineData("barnabas.metrics.listener=", "off")]
    [InlineData("barnabas.console.enable=false", "off")]
    [InlineData("barnabas.console.listener.name=CONTROLLER", "refused, local")]
    [InlineData(Everywhere, "off")]
    [InlineData(Everywhere + "barnabas.console.enable=true", "IN")]
    [InlineData(Everywhere + Sasl + "sasl.enabled.mechanisms=GSSAPI,PLAIN", "OUT, PLAIN")]
    [InlineData(Sasl + "listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-512", "OUT, SCRAM-SHA-512")]
    [InlineData(Sasl + "sasl.enabled.mechanisms=GSSAPI", "refused, local")]
    [InlineData(Everywhere + Sasl + "sasl.enabled.mechanisms=PLAIN;barnabas.console.listener.name=in", "off")]
    [InlineData(Tls, "IN, local")]
    [InlineData(Tls + "ssl.client.auth=required;barnabas.console.enable=true", "refused")]
    [InlineData(Tls + "listener.name.out.ssl.client.auth=requested", "refused, local")]
    public void An_open_listener_is_never_a_way_around_authentication(string keys, string expected)
    {
        PropertiesFile file = PropertiesFile.Parse("""
            process.roles=broker,controller
            node.id=1
            listeners=IN://localhost:9092,OUT://localhost:9094,CONTROLLER://localhost:9093
            listener.security.protocol.map=IN:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=IN
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:9093
            barnabas.metrics.listener=127.0.0.1:9404
            """);
        NodeConfigurationResult result = NodeConfiguration.Parse(
            file, ClientProperties.Pairs(keys.Split(';', StringSplitOptions.RemoveEmptyEntries)).ToDictionary());
        Assert.Empty(result.Problems);

        ConsoleAccess? access = ConsoleAccess.Of(result.Configuration!);
        Assert.Equal(access is { Listener: null }, access?.Refusal is not null);
        string[] facts = access is null ? ["off"] : [access.Listener ?? "refused", .. access.Mechanisms];
        Assert.Equal(expected, string.Join(", ", access?.IsLocalOnly == true ? [.. facts, "local"] : facts));
    }
}
