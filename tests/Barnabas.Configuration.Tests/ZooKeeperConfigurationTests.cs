namespace Barnabas.Configuration.Tests;

public class ZooKeeperConfigurationTests
{
    private const string Broker = "zookeeper.connect=localhost:2181/kafka\nlog.dirs=/data\n";

    private const string Migrating = """
        zookeeper.metadata.migration.enable=true
        controller.quorum.voters=100@localhost:9093
        controller.listener.names=CONTROLLER

        """;

    [Fact]
    public void The_file_of_a_Kafka_3_broker_is_read_without_a_warning()
    {
        NodeConfigurationResult result = Parse(
            Broker + "broker.id=0\ninter.broker.protocol.version=3.6\nlog.message.format.version=3.6\n");
        Assert.Empty(result.Problems);
        Assert.Empty(result.Notes);
        NodeConfiguration node = result.Configuration!;
        Assert.True(node.IsZooKeeperMode);
        Assert.Equal((0, ProcessRoles.Broker), (node.NodeId, node.Roles));
        Assert.Equal(("localhost:2181/kafka", "3.6"), (node.ZooKeeper!.Connect, node.ZooKeeper.ProtocolVersion));
        Assert.Equal(TimeSpan.FromSeconds(18), node.ZooKeeper.ConnectionTimeout);
        Assert.Equal(["log.message.format.version"], node.KeysWithoutEffect);
    }

    [Theory]
    [InlineData("")]
    [InlineData("broker.id=-1")]
    public void The_id_may_be_left_to_be_generated(string line)
    {
        NodeConfiguration node = Parse(Broker + line).Configuration!;
        Assert.Equal(-1, node.NodeId);
        Assert.Equal(1001, node.WithNodeId(1001).NodeId);
    }

    [Theory]
    [InlineData("", long.MaxValue)]
    [InlineData("log.message.timestamp.difference.max.ms=5", 5)]
    [InlineData("log.message.timestamp.difference.max.ms=5\nlog.message.timestamp.after.max.ms=7", 7)]
    public void Records_from_the_future_are_limited_as_in_Kafka_3(string lines, long limit) => Assert.Equal(
        limit,
        LogKeys.LogMessageTimestampAfterMaxMs.In(BrokerConfigs.Of(Parse(Broker + lines).Configuration!).Values));

    [Theory]
    [InlineData("inter.broker.protocol.version=2.8", "raise this key")]
    [InlineData("inter.broker.protocol.version=0.10.2-IV0", "too old")]
    [InlineData("inter.broker.protocol.version=4.0", "allowed: 3.3 to 3.9")]
    [InlineData("inter.broker.protocol.version=3.9-IV7", "allowed: 3.3 to 3.9")]
    [InlineData("inter.broker.protocol.version=new", "allowed: 3.3 to 3.9")]
    [InlineData("broker.id=1001", "reserved.broker.max.id")]
    [InlineData("broker.id.generation.enable=false", "broker.id must be set")]
    [InlineData("zookeeper.connect=", "must name the servers")]
    [InlineData("control.plane.listener.name=PLAINTEXT", "other than the one for replication")]
    [InlineData(Migrating, "needs broker.id")]
    [InlineData(Migrating + "broker.id=100", "other ids than the brokers")]
    [InlineData(Migrating + "broker.id=1\ninter.broker.protocol.version=3.5", "allowed: 3.6 to 3.9")]
    public void A_mistake_is_named_once(string lines, string message) =>
        Assert.Contains(message, Assert.Single(Parse(Broker + lines).Problems).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public void A_controller_uses_ZooKeeper_only_to_migrate(string flag, bool uses)
    {
        NodeConfiguration node = Parse(
            $"{Broker}{Migrating}process.roles=controller\nnode.id=100\nlisteners=CONTROLLER://:9093\n"
            + $"zookeeper.metadata.migration.enable={flag}").Configuration!;
        Assert.False(node.IsZooKeeperMode);
        Assert.Equal(uses, node.ZooKeeper is { IsMigrationEnabled: true });
    }

    [ConformanceFact]
    [Trait("Suite", "Interop")]
    public void Every_key_of_Kafka_3_is_known()
    {
        foreach (string[] row in KafkaData.ReadTable("../zookeeper-era/broker-configs.tsv"))
        {
            if (ConfigTables.Broker.Find(row[0]) is null)
            {
                ConfigKey? key = ConfigTables.ZooKeeper.Find(row[0]);
                Assert.True(key is not null, row[0]);
                Assert.Equal(row[1], ConfigText.TypeName(key.Type));
                Assert.Equal(row[2], ConfigText.Print(key.Default) ?? "null");
            }
        }
    }

    private static NodeConfigurationResult Parse(string text) => NodeConfiguration.Parse(PropertiesFile.Parse(text));
}
