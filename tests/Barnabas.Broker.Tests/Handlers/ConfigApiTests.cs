using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Protocol.Tests;

namespace Barnabas.Broker.Tests;

/// <summary>Changes of configurations and of partition counts on a whole node.</summary>
public sealed class ConfigApiTests : OneNodeTests
{
    private const sbyte Topic = 2;
    private const sbyte Broker = 4;

    public ConfigApiTests() => Node.CreateTopic("t");

    [Fact]
    public void A_change_by_key_keeps_the_others_and_a_change_of_all_does_not()
    {
        Assert.Equal(ErrorCode.None, Set(Connection, Topic, "t", "retention.ms", "5"));
        Assert.Equal(ErrorCode.None, Set(Connection, Topic, "t", "flush.ms", "7"));
        Assert.Equal(("5", "7"), (Value("retention.ms"), Value("flush.ms")));
        AlterConfigsRequest all = new();
        all.Resources.Add(new()
        {
            ResourceType = Topic,
            ResourceName = "t",
            Configs = [new() { Name = "flush.ms", Value = "8" }],
        });
        Assert.Equal(0, Connection.Ask<AlterConfigsResponse>(all, 2).Responses[0].ErrorCode);
        Assert.Equal(("604800000", "8"), (Value("retention.ms"), Value("flush.ms")));
    }

    [Fact]
    public void A_broker_takes_its_own_configuration_alone_and_refuses_bad_values()
    {
        Assert.Equal(ErrorCode.None, Set(Connection, Broker, "1", "log.retention.ms", "5"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "1", "log.retention.ms", "x"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "1", "node.id", "2"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "2", "log.retention.ms", "5"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "", "log.cleaner.threads", "0"));
        // The values are fine, but not together with others.
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "1", "log.cleaner.threads", "128"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "", "log.cleaner.threads", "128"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Topic, "", "retention.ms", "5"));
        Assert.Equal(ErrorCode.InvalidConfig, Set(Connection, Topic, "t", "retention.ms", "x"));
        // The controller asks whether there is such a node.
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, Set(controller, Broker, "2", "log.retention.ms", "5"));
        // It does not know the paths of the broker's directories.
        Assert.Equal(ErrorCode.InvalidConfig, Set(controller, Broker, "1", "cordoned.log.dirs", Node.Data));
        Assert.Equal(ErrorCode.None, Set(Connection, Broker, "1", "cordoned.log.dirs", Node.Data));
        Assert.Equal(ErrorCode.None, Set(controller, Broker, "1", "cordoned.log.dirs", Node.Data));
        Assert.Equal(ErrorCode.None, Set(controller, Broker, "1", "cordoned.log.dirs", ""));
    }

    [Theory]
    [InlineData("log.retention.ms", "0")]
    [InlineData("log.roll.ms", "0")]
    public void A_default_that_no_broker_accepts_is_refused_even_where_it_would_be_hidden(string key, string value)
    {
        Assert.Equal(ErrorCode.None, Set(Connection, Broker, "1", key, "3600000"));
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "", key, value));
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        Assert.Equal(ErrorCode.InvalidRequest, Set(controller, Broker, "", key, value));
        Assert.Equal(ErrorCode.InvalidRequest, Set(controller, Broker, "1", key, value));
    }

    [Fact]
    public void A_broker_keeps_its_value_where_the_controller_accepts_another_that_does_not_suit_it()
    {
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        Assert.Equal(ErrorCode.None, Set(controller, Broker, "", "log.cleaner.threads", "2"));
        Assert.Equal(ErrorCode.None, Set(controller, Broker, "", "log.cleaner.threads", "128"));
        Assert.Equal(ErrorCode.None, Set(controller, Broker, "", "min.insync.replicas", "3"));
        Assert.True(SpinWait.SpinUntil(() => Value("min.insync.replicas") == "3", TimeSpan.FromSeconds(30)));
        Assert.Equal("2", Value("log.cleaner.threads", Broker, "1"));
        Assert.All(
            Node.Events.RefusedConfigs,
            static told => Assert.Contains("log.cleaner.dedupe.buffer.size", told, StringComparison.Ordinal));
        Assert.NotEmpty(Node.Events.RefusedConfigs);
    }

    [Fact]
    public void Threads_of_the_cleaner_are_at_most_doubled_or_halved()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "", "log.cleaner.threads", "3"));
        foreach (string threads in (string[])["2", "4", "2"])
        {
            Node.Configure(Connection, "log.cleaner.threads", threads);
            Assert.True(SpinWait.SpinUntil(
                () => Value("log.cleaner.threads", Broker, "1") == threads, TimeSpan.FromSeconds(30)));
        }

        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "1", "log.cleaner.threads", "5"));
        Assert.Equal(ErrorCode.None, Set(Connection, Broker, "1", "log.cleaner.threads", "1"));
    }

    [Fact]
    public void Changes_of_many_loggers_take_linear_time() => Growth.AssertLinear(2_000, static size =>
    {
        IncrementalAlterConfigsRequest request = new();
        for (int node = 0; node < size; node++)
        {
            request.Resources.Add(new() { ResourceType = 8, ResourceName = $"node-{node}" });
        }

        BrokerLoggerConfigs loggers = new(new BrokerId(1), loggers: null);
        return () => Assert.Equal(size, loggers.TakeChanges(request).Count);
    });

    [Fact]
    public void Listeners_are_those_of_the_configuration_file()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Set(Connection, Broker, "1", "listeners", "PLAINTEXT://127.0.0.1:1"));
        Assert.Equal(ErrorCode.None, Set(Connection, Broker, "1", "listeners", Value("listeners", Broker, "1")!));
    }

    [Fact]
    public void ListConfigResources_lists_topics_and_brokers()
    {
        ListConfigResourcesRequest request = new() { ResourceTypes = [Topic, Broker] };
        Assert.Equal(
            [(Topic, "t"), (Broker, "1")],
            Connection.Ask<ListConfigResourcesResponse>(request, 1).ConfigResources
                .Select(static resource => (resource.ResourceType, resource.ResourceName)));
    }

    [Fact]
    public void CreatePartitions_only_adds()
    {
        Assert.Equal(ErrorCode.InvalidPartitions, SetCount(1));
        Assert.Equal(ErrorCode.None, SetCount(3));
        Assert.Equal(ErrorCode.InvalidPartitions, SetCount(2));
    }

    private static ErrorCode Set(RawConnection connection, sbyte type, string name, string key, string value)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = type,
            ResourceName = name,
            Configs = [new() { Name = key, Value = value }],
        });
        return (ErrorCode)Assert.Single(
            connection.Ask<IncrementalAlterConfigsResponse>(request, 1).Responses).ErrorCode;
    }

    private string? Value(string key, sbyte type = Topic, string name = "t")
    {
        DescribeConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = type, ResourceName = name, ConfigurationKeys = [key] });
        return Connection.Ask<DescribeConfigsResponse>(request, 4).Results[0].Configs[0].Value;
    }

    private ErrorCode SetCount(int count)
    {
        CreatePartitionsRequest request = new() { TimeoutMs = 10_000 };
        request.Topics.Add(new() { Name = "t", Count = count, Assignments = null });
        return (ErrorCode)Connection.Ask<CreatePartitionsResponse>(request, 3).Results[0].ErrorCode;
    }
}
