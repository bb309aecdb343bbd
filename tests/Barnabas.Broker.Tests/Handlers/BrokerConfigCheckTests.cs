using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.Tests;

public sealed class BrokerConfigCheckTests
{
    [Theory]
    [InlineData(ZkMigrationState.None, false)]
    [InlineData(ZkMigrationState.Migration, true)]
    [InlineData(ZkMigrationState.PostMigration, false)]
    public void A_broker_in_KRaft_mode_refuses_what_Kafka_3_would_until_the_migration_ends(
        ZkMigrationState state, bool isRefused)
    {
        NodeConfiguration node = NodeConfiguration.Parse(PropertiesFile.Parse("""
            process.roles=broker
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.voters=2@127.0.0.1:1
            listeners=PLAINTEXT://127.0.0.1:0
            """)).Configuration!;
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new MigrationImage(state).ToRecord().Message, 0);
        BrokerConfigCheck check = new(new BrokerId(1), new LiveConfigs(node), () => delta.Apply(0, 0, 0));
        Dictionary<string, string> values = new() { ["num.replica.fetchers"] = "4" };

        var refused = check.TakeRefused<string>(["all"], _ => ConfigResource.AllBrokers, (_, _) => values);

        Assert.Equal(isRefused, refused is [{ Problem: var problem }] && problem.Contains("doubled"));
    }
}
