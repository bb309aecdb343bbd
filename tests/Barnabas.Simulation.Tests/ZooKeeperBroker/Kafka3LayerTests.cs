using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>No change of a broker's configuration is acknowledged that Kafka 3.9 is known to ignore.</summary>
public sealed class Kafka3LayerTests
{
    private readonly BrokerRig _rig = new BrokerRig(1).Start();

    [Theory]
    [InlineData("", "log.flush.interval.ms", "0", "-1")]
    [InlineData("1", "log.flush.interval.ms", "0", "-1")]
    [InlineData("", "log.index.size.max.bytes", "12", "11")]
    [InlineData("1", "max.connections", "100", "0")]
    [InlineData("1", "listener.name.other.max.connection.creation.rate", "100", "0")]
    [InlineData("", "listener.name.other.max.connections", "100", "\u00010")]
    [InlineData("", "listener.name.other.num.network.threads", "6", "\u00017")]
    [InlineData("1", "listener.name.other.plain.max.connections", "5", "x")]
    [InlineData("1", "listener.name.other.ssl.engine.factory.class", null, "com.example.Factory")]
    [InlineData("", "config.providers.env.class", null, "com.example.Provider")]
    [InlineData("", "metrics.jmx.exclude", @".*\bLog\B\\b", @"[\b]")]
    public void A_value_that_Kafka_cannot_apply_is_refused(string broker, string key, string? valid, string invalid)
    {
        Assert.Equal(ErrorCode.InvalidRequest, Set(broker, key, invalid));
        Assert.Equal(ErrorCode.None, Set(broker, key, valid));
    }

    [Fact]
    public void So_is_a_variable_of_a_provider()
    {
        Store("<default>", "\"config.providers\":\"env\"");

        Assert.Equal(ErrorCode.InvalidRequest, Set("", "plugin.secret", "${env:KEY}"));
        Assert.Equal(ErrorCode.None, Set("", "plugin.secret", "${other:KEY}"));
    }

    [Fact]
    public void A_long_filter_is_refused_unread()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Set("", "metrics.jmx.exclude", new string('a', 1025)));
        Assert.Equal(ErrorCode.None, Set("", "metrics.jmx.exclude", new string('a', 1024)));
    }

    [Fact]
    public void The_least_lag_of_compaction_must_not_exceed_the_greatest()
    {
        Assert.Equal(ErrorCode.None, Set("", "log.cleaner.max.compaction.lag.ms", "100"));

        Assert.Equal(ErrorCode.InvalidRequest, Set("1", "log.cleaner.min.compaction.lag.ms", "101"));
        Assert.Equal(ErrorCode.None, Set("1", "log.cleaner.min.compaction.lag.ms", "100"));
    }

    [Theory]
    [InlineData("num.replica.fetchers", "2", "4")]
    [InlineData("log.cleaner.threads", "2", "4")]
    [InlineData("log.local.retention.ms", "-2", "-1")]
    [InlineData("log.cleaner.dedupe.buffer.size", "2000000", "5")]
    [InlineData("metric.reporters", "", "com.example.Reporter")]
    public void An_own_value_hides_no_invalid_default(string key, string own, string invalid)
    {
        Assert.Equal(ErrorCode.None, Set("1", key, own));

        Assert.Equal(ErrorCode.InvalidRequest, Set("", key, invalid));
    }

    [Theory]
    [InlineData("log.roll.ms", "0")]
    [InlineData("log.cleaner.threads", "0")]
    [InlineData("log.cleaner.dedupe.buffer.size", "5")]
    [InlineData("log.local.retention.bytes", "-1", "log.retention.bytes")]
    [InlineData("max.connections.per.ip", "0")]
    [InlineData("max.connections.per.ip.overrides", "127.0.0.8:5,,127.0.0.9:5")]
    public void Retention_cannot_be_changed_until_a_stored_cause_is_deleted(
        string key, string value, string limit = "log.segment.delete.delay.ms")
    {
        Store("<default>", $"\"{key}\":\"{value}\",\"{limit}\":\"5000\"");

        Assert.Equal(ErrorCode.InvalidRequest, Set("", "log.retention.ms", "-1"));
        Assert.Equal(ErrorCode.InvalidRequest, Set("1", "log.retention.ms", "-1"));
        Assert.Equal(ErrorCode.None, Set("1", "leader.replication.throttled.rate", "100"));
        Assert.Equal(ErrorCode.None, Set("", key, null));
        Assert.Equal(ErrorCode.None, Set("", "log.retention.ms", "-1"));
    }

    [Fact]
    public void Stored_advertised_listeners_are_reported_at_the_start_and_can_be_deleted()
    {
        BrokerRig rig = new(1);
        rig.Tree.Put("/config/brokers/1", """{"version":1,"config":{"advertised.listeners":"PLAINTEXT://old:1"}}""");

        rig.Start().AwaitLine(1, "advertised.listeners, PLAINTEXT://old:1, has no effect");

        Assert.Equal(ErrorCode.None, Set(rig, "1", "advertised.listeners", null));
    }

    /// <param name="value">Null deletes the key.</param>
    private static ErrorCode Set(BrokerRig rig, string broker, string key, string? value)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = 4, ResourceName = broker });
        request.Resources[0].Configs.Add(
            new() { Name = key, Value = value, ConfigOperation = (sbyte)(value is null ? 1 : 0) });
        return (ErrorCode)rig.Ask<IncrementalAlterConfigsResponse>(1, request, 1).Responses[0].ErrorCode;
    }

    private ErrorCode Set(string broker, string key, string? value) => Set(_rig, broker, key, value);

    private void Store(string broker, string entries)
    {
        _rig.Tree.Put($"/config/brokers/{broker}", $$"""{"version":1,"config":{ {{entries}} } }""");
        _rig.Announce($"/config/brokers/{broker}");
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
    }
}
