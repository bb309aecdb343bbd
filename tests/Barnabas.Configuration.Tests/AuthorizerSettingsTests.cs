namespace Barnabas.Configuration.Tests;

public sealed class AuthorizerSettingsTests
{
    private const string Node = """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@localhost:19093
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://localhost:19092,CONTROLLER://localhost:19093

        """;

    private const string Standard = $"authorizer.class.name={AuthorizerKeys.StandardAuthorizer}\n";

    [Theory]
    [InlineData(AuthorizerKeys.StandardAuthorizer)]
    [InlineData(AuthorizerKeys.AclAuthorizer)]
    public void The_settings_of_either_of_Kafkas_authorizers_are_read(string name)
    {
        NodeConfigurationResult result = Parse(
            $"authorizer.class.name={name}\nsuper.users=User:CN=a,O=b; User:c;\nallow.everyone.if.no.acl.found=True");
        AuthorizerSettings settings = AuthorizerSettings.From(result.Configuration!)!;
        Assert.Equal(["User:CN=a,O=b", "User:c"], settings.SuperUsers);
        Assert.Equal(["CONTROLLER"], settings.EarlyStartListeners);
        Assert.True(settings.AllowsWithoutAcls);
        Assert.Empty(result.Notes);
    }

    [Theory]
    [InlineData("authorizer.class.name=com.example.Authorizer", "Java plug-ins are not loaded")]
    [InlineData(Standard + "super.users=admin", "write User:admin")]
    [InlineData(Standard + "early.start.listeners=INTERNAL", "allowed: PLAINTEXT, CONTROLLER")]
    [InlineData(Standard + "barnabas.authorizer.mode=off", "enforce, log")]
    [InlineData(Standard + "authorizer.zookeeper.url=localhost:12181", "ACLs are read only from")]
    public void Mistakes_are_refused(string lines, string message) =>
        Assert.Contains(message, Assert.Single(Parse(lines).Problems).Message, StringComparison.Ordinal);

    [Fact]
    public void A_default_may_be_repeated_for_the_authorizer() => Assert.DoesNotContain(
        Parse(Standard + "zookeeper.connect=localhost:12181\nauthorizer.zookeeper.ssl.protocol=TLSv1.2").Problems,
        static problem => problem.Message.Contains("ssl.protocol", StringComparison.Ordinal));

    [Fact]
    public void Separate_TLS_for_the_ACLs_in_ZooKeeper_is_refused() => Assert.Contains(
        Parse(Standard + "zookeeper.connect=localhost:12181\nauthorizer.zookeeper.ssl.client.enable=true").Problems,
        static problem => problem.Message.Contains("Set zookeeper.ssl.client.enable", StringComparison.Ordinal));

    [Theory]
    [InlineData(Standard + "authorizer.zookeeper.session.timeout.ms=6000", "no connection of its own")]
    [InlineData(Standard + "super.users=User:a,User:b", "Separate several by semicolons")]
    [InlineData("super.users=User:a", "every client may do everything")]
    public void Likely_mistakes_that_Kafka_accepts_are_noted(string lines, string message)
    {
        NodeConfigurationResult result = Parse(lines);
        Assert.Empty(result.Problems);
        Assert.Contains(message, Assert.Single(result.Notes).Message, StringComparison.Ordinal);
    }

    private static NodeConfigurationResult Parse(string lines) =>
        NodeConfiguration.Parse(PropertiesFile.Parse(Node + lines));
}
