using Barnabas.Client;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli.Tests;

public sealed class ZooKeeperConfigsTests
{
    [Fact]
    public void A_rate_is_stored_without_the_spaces_with_which_Apache_Kafka_would_not_start()
    {
        ConfigAlteration change = new("leader.replication.throttled.rate", ConfigOperation.Set, "100 ");

        List<IRecordMessage> records =
            ZooKeeperConfigs.Prepare(new ZooKeeperEntity(ZnodePaths.BrokerConfigs, ["1"]), [change]).Records;

        Assert.Equal("100", Assert.IsType<ConfigRecord>(Assert.Single(records)).Value);
    }

    [Fact]
    public void A_value_for_which_Apache_Kafka_would_ignore_all_others_is_refused()
    {
        ConfigAlteration change = new("log.cleaner.threads", ConfigOperation.Set, "0");

        Assert.Throws<CommandFailure>(
            () => ZooKeeperConfigs.Prepare(new ZooKeeperEntity(ZnodePaths.BrokerConfigs, ["1"]), [change]));
    }
}
