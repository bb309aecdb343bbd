using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Cli.Tests;

/// <summary>Whether a node serves the console, and through which listener.</summary>
public class ConsoleAccessTests
{
    private const string Everywhere = "barnabas.metrics.listener=0.0.0.0:9404;";
    private const string Sasl = "listener.security.protocol.map=IN:PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT;";
    private const string Tls = "listener.security.protocol.map=IN:PLAINTEXT,OUT:SSL,CONTROLLER:PLAINTEXT;"
        + "ssl.keystore.location=node.p12;";

    private const string Both = "listener.security.protocol.map=IN:SASL_PLAINTEXT,OUT:SASL_SSL,CONTROLLER:PLAINTEXT;"
        + Passwords;

    private const string Three = "listeners=IN://localhost:9092,A://localhost:9094,B://localhost:9095,"
        + "CONTROLLER://localhost:9093;"
        + "listener.security.protocol.map=IN:PLAINTEXT,A:SASL_PLAINTEXT,B:SASL_SSL,CONTROLLER:PLAINTEXT;" + Passwords;

    private const string Passwords = "ssl.keystore.location=node.p12;sasl.enabled.mechanisms=PLAIN;"
        + "sasl.mechanism.inter.broker.protocol=PLAIN;";

    private const string Certificate = "listener.name.out.ssl.client.auth=required;";

    private const string Nodes = "listener.security.protocol.map=IN:SSL,OUT:SASL_SSL,CONTROLLER:PLAINTEXT;"
        + "listener.name.in.ssl.client.auth=required;" + Passwords;

    private const string InReachable = "listeners=IN://192.0.2.1:9092,OUT://[::1]:9094,CONTROLLER://localhost:9093;";
    private const string OutReachable = "listeners=IN://:9092,OUT://192.0.2.1:9094,CONTROLLER://localhost:9093;";
    private const string Users = "plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule "
        + "required user_ann=\"a\"";

    [Theory]
    [InlineData(Nodes, "refused, local")]
    [InlineData(Nodes + InReachable, "refused, local")]
    [InlineData(Nodes + InReachable + "barnabas.console.listener.name=OUT", "OUT, PLAIN")]
    [InlineData(Nodes + OutReachable, "OUT, PLAIN")]
    [InlineData(Both + InReachable + "listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-256", "refused, local")]
    [InlineData(Three + "sasl.enabled.mechanisms=OAUTHBEARER", "B, OAUTHBEARER")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=OAUTHBEARER;listener.name.a.sasl.oauthbearer.expected.audience=inside",
        "refused, local")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=OAUTHBEARER;listener.name.a.barnabas.sasl.oauthbearer.groups.claim.name=team",
        "refused, local")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER;"
            + "listener.name.a.barnabas.sasl.reserved.users=node",
        "B, PLAIN")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=OAUTHBEARER;listener.name.a.barnabas.sasl.reserved.users=x,y;"
            + "listener.name.b.barnabas.sasl.reserved.users=y, x",
        "B, OAUTHBEARER")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=OAUTHBEARER;listener.name.a.oauthbearer.connections.max.reauth.ms=9",
        "B, OAUTHBEARER")]
    [InlineData(
        Three + "sasl.enabled.mechanisms=OAUTHBEARER;listener.name.b.oauthbearer.connections.max.reauth.ms=9",
        "B, OAUTHBEARER")]
    [InlineData(Three + "sasl.enabled.mechanisms=OAUTHBEARER;connections.max.reauth.ms=9", "B, OAUTHBEARER")]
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
    [InlineData(Both, "OUT, PLAIN")]
    [InlineData(Both + Certificate, "refused, local")]
    [InlineData(Both + Certificate + Everywhere, "off")]
    [InlineData(Both + Certificate + "barnabas.console.listener.name=IN", "IN, PLAIN")]
    [InlineData(Both + Certificate + "barnabas.console.listener.name=OUT", "refused, local")]
    [InlineData(Both + "listener.name.out.sasl.enabled.mechanisms=GSSAPI", "refused, local")]
    [InlineData(Both + "listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-256", "OUT, SCRAM-SHA-256")]
    [InlineData(
        Passwords + Certificate + "listener.security.protocol.map=IN:SASL_SSL,OUT:SSL,CONTROLLER:PLAINTEXT",
        "refused, local")]
    [InlineData(Passwords + "listener.security.protocol.map=IN:SASL_SSL,OUT:SSL,CONTROLLER:PLAINTEXT", "IN, PLAIN")]
    [InlineData(Three, "B, PLAIN")]
    [InlineData(Three + "listener.name.b.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN", "B, PLAIN")]
    [InlineData(Three + "listener.name.b.sasl.enabled.mechanisms=OAUTHBEARER", "refused, local")]
    [InlineData(Three + "listener.name.b.ssl.client.auth=required", "refused, local")]
    public void The_console_requires_no_less_than_the_listeners_of_clients(string keys, string expected)
    {
        ConsoleAccess? access = ConsoleAccess.Of(Parse(keys.Split(';', StringSplitOptions.RemoveEmptyEntries)));
        Assert.Equal(access is { Listener: null }, access?.Refusal is not null);
        string[] facts = access is null ? ["off"] : [access.Listener ?? "refused", .. access.Mechanisms];
        Assert.Equal(expected, string.Join(", ", access?.IsLocalOnly == true ? [.. facts, "local"] : facts));
    }

    [Theory]
    [InlineData(" username=\"ann\" password=\"a\";", "B")]
    [InlineData(" user_bob=\"b\";", null)]
    public void Listeners_with_different_users_have_no_login_in_common(string more, string? expected)
    {
        NodeConfiguration node = Parse(
        [
            .. Three.Split(';', StringSplitOptions.RemoveEmptyEntries),
            $"listener.name.a.{Users};",
            $"listener.name.b.{Users}{more}",
        ]);
        Assert.Equal(expected, ConsoleAccess.Of(node)!.Listener);
    }

    [Theory]
    [InlineData("plain.Plain", "a", "B")]
    [InlineData("plain.Plain", "b", null)]
    [InlineData("scram.Scram", "a", null)]
    public void The_first_PLAIN_module_with_a_user_counts(string module, string first, string? expected)
    {
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, $$"""
                a.KafkaServer { {{Entry(module, first)}} {{Entry(module, first == "a" ? "b" : "a")}} };
                b.KafkaServer { {{Entry("plain.Plain", "a")}} {{Entry("plain.Plain", "b")}} };
                """);
            NodeConfiguration node = Parse($"{Three}java.security.auth.login.config={file}".Split(';'));
            Assert.Equal(expected, ConsoleAccess.Of(node)!.Listener);
        }
        finally
        {
            File.Delete(file);
        }

        static string Entry(string name, string password) =>
            $"org.apache.kafka.common.security.{name}LoginModule required user_ann={password};";
    }

    [Fact]
    public void What_a_running_listener_requires_counts() => Assert.Null(ConsoleAccess.Of(
        Parse(Both.Split(';', StringSplitOptions.RemoveEmptyEntries)),
        static name => name == "OUT" ? TlsClientAuth.Required : null)!.Listener);

    private static NodeConfiguration Parse(string[] keys)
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
        Dictionary<string, string> overrides = [];
        Array.ForEach(keys, key => overrides[key.Split('=', 2)[0]] = key.Split('=', 2)[1]);
        NodeConfigurationResult result = NodeConfiguration.Parse(file, overrides);
        Assert.Empty(result.Problems);
        return result.Configuration!;
    }
}
