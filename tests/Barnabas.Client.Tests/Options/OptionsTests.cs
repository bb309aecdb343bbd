using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class OptionsTests
{
    [Fact]
    public void Properties_become_options()
    {
        ProducerOptions options = ProducerOptions.From(
            new Dictionary<string, string>
            {
                ["bootstrap.servers"] = "a:9092, [::1]:9093,PLAINTEXT://b:1",
                ["acks"] = "1",
                ["linger.ms"] = "7",
                ["compression.type"] = "zstd",
                ["compression.zstd.level"] = "9",
                ["key.serializer"] = "org.apache.kafka.common.serialization.StringSerializer",
            });
        Assert.Equal(
            [new BrokerAddress("a", 9092), new BrokerAddress("::1", 9093), new BrokerAddress("b", 1)],
            options.BootstrapServers);
        Assert.Equal((Acks.Leader, false), (options.Acks, options.EnableIdempotence));
        Assert.Equal(TimeSpan.FromMilliseconds(7), options.Linger);
        Assert.Equal((CompressionType.Zstd, 9), (options.Compression, options.CompressionLevel));
        Assert.Equal(["key.serializer"], options.IgnoredProperties);
    }

    [Theory]
    [InlineData("linger.ms", "soon")]
    [InlineData("linger.ms", "-1")]
    [InlineData("acks", "2")]
    [InlineData("linger.msec", "5")]
    [InlineData("bootstrap.servers", "9092")]
    [InlineData("bootstrap.servers", "host:0")]
    [InlineData("security.protocol", "TLS")]
    [InlineData("bootstrap.servers", " ")]
    [InlineData("batch.num.messages", "200")]
    [InlineData("delivery.timeout.ms", "1000")]
    public void A_wrong_property_is_named(string key, string value)
    {
        Dictionary<string, string> properties = new() { ["bootstrap.servers"] = "a:9092", [key] = value };
        ClientOptionException error = Assert.Throws<ClientOptionException>(
            () => ProducerOptions.From(properties));
        Assert.Equal(key, error.Key);
    }

    [Fact]
    public void An_admin_client_talks_to_brokers_or_to_controllers()
    {
        Dictionary<string, string> properties = new() { ["bootstrap.controllers"] = "a:9093" };
        AdminOptions options = AdminOptions.From(properties);
        Assert.True(options.UsesControllers);
        Assert.Equal([new BrokerAddress("a", 9093)], options.BootstrapServers);

        properties["bootstrap.servers"] = "a:9092";
        Assert.Equal(
            "bootstrap.controllers", Assert.Throws<ClientOptionException>(() => AdminOptions.From(properties)).Key);
        properties.Remove("bootstrap.controllers");
        Assert.False(AdminOptions.From(properties).UsesControllers);
    }

    [Fact]
    public void Conflicting_options_disable_idempotence_unless_it_is_explicit()
    {
        Dictionary<string, string> properties = new() { ["bootstrap.servers"] = "a:9092", ["acks"] = "0" };
        Assert.False(ProducerOptions.From(properties).EnableIdempotence);
        properties["enable.idempotence"] = "true";
        Assert.Throws<ClientOptionException>(() => ProducerOptions.From(properties));

        ProducerOptions options = new() { BootstrapServers = "a:1" };
        Assert.True(options.EnableIdempotence);
        options = options with { Acks = Acks.Leader };
        options.Validate();
        Assert.False(options.EnableIdempotence);
        Assert.Throws<ClientOptionException>((options with { EnableIdempotence = true }).Validate);
    }

    [Fact]
    public void A_client_without_brokers_is_rejected_at_construction()
    {
        Assert.Throws<ClientOptionException>(() => new KafkaProducer(new ProducerOptions { BootstrapServers = [] }));
        Assert.Throws<ClientOptionException>(() => new KafkaConsumer(new ConsumerOptions { BootstrapServers = "" }));
        Assert.Throws<ClientOptionException>(() => new KafkaAdmin(new AdminOptions { BootstrapServers = [] }));
    }

    [Fact]
    public void Options_that_were_set_in_code_are_checked_like_properties()
    {
        ProducerOptions producer = new() { BootstrapServers = "a:1" };
        ConsumerOptions consumer = new() { BootstrapServers = "a:1" };
        foreach ((string key, Action make) in new (string, Action)[]
        {
            ("linger.ms", () => _ = new KafkaProducer(producer with { Linger = TimeSpan.FromMilliseconds(-2) })),
            ("max.block.ms", () => _ = new KafkaProducer(producer with { BlockMax = Timeout.InfiniteTimeSpan })),
            ("delivery.timeout.ms", () => _ = new KafkaProducer(producer with { DeliveryTimeout = TimeSpan.MaxValue })),
            ("metadata.max.idle.ms", () => _ = new KafkaProducer(producer with { MetadataIdleMax = TimeSpan.Zero })),
            ("max.poll.records", () => _ = new KafkaConsumer(consumer with { PollRecordsMax = 0 })),
            ("request.timeout.ms", () => _ = new KafkaConsumer(consumer with { RequestTimeout = TimeSpan.MinValue })),
        })
        {
            Assert.Equal(key, Assert.Throws<ClientOptionException>(make).Key);
        }
    }

    [Fact]
    public void What_a_consumer_fetches_fits_into_a_response()
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["group.id"] = "g",
            ["receive.message.max.bytes"] = "2000000",
        };
        Assert.Equal(1_999_488, ConsumerOptions.From(properties).FetchBytesMax);
        Assert.Equal(1_999_488, ShareConsumerOptions.From(properties).FetchBytesMax);
        Assert.Equal(1_999_488, new ConsumerOptions(ClientOptions.From(properties)).FetchBytesMax);
        properties["fetch.max.bytes"] = "1999489";
        Assert.Equal(
            "fetch.max.bytes",
            Assert.Throws<ClientOptionException>(() => ConsumerOptions.From(properties)).Key);
        Assert.Throws<ClientOptionException>(() => ShareConsumerOptions.From(properties));
        properties["fetch.max.bytes"] = "1999488";
        Assert.Equal(1_999_488, ConsumerOptions.From(properties).FetchBytesMax);
    }

    [Fact]
    public void A_share_consumer_has_options_of_its_own()
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["group.id"] = "g",
            ["share.acknowledgement.mode"] = "explicit",
            ["share.acquire.mode"] = "record_limit",
            ["max.poll.records"] = "7",
        };
        ShareConsumerOptions options = ShareConsumerOptions.From(properties);
        Assert.Equal(("g", 7), (options.GroupId, options.PollRecordsMax));
        Assert.Equal(
            (ShareAcknowledgementMode.Explicit, ShareAcquireMode.RecordLimit),
            (options.AcknowledgementMode, options.AcquireMode));
        properties.Remove("group.id");
        Assert.Equal("group.id", Assert.Throws<ClientOptionException>(() => ShareConsumerOptions.From(properties)).Key);
    }

    /// <summary>As in Java: the brokers decide about these, so a value would have no effect.</summary>
    [Theory]
    [InlineData("partition.assignment.strategy", "range", "group.remote.assignor")]
    [InlineData("session.timeout.ms", "45000", "consumer.session.timeout.ms")]
    [InlineData("heartbeat.interval.ms", "3000", "consumer.heartbeat.interval.ms")]
    public void The_consumer_protocol_refuses_options_of_the_classic_one(string key, string value, string advice)
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["group.id"] = "g",
            ["group.protocol"] = "consumer",
        };
        Assert.Equal(GroupProtocol.Consumer, ConsumerOptions.From(properties).GroupProtocol);
        properties[key] = value;
        ClientOptionException error = Assert.Throws<ClientOptionException>(() => ConsumerOptions.From(properties));
        Assert.Equal(key, error.Key);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
        properties["group.protocol"] = "classic";
        ConsumerOptions.From(properties);
    }

    [Fact]
    public void Old_property_names_are_translated()
    {
        ProducerOptions options = ProducerOptions.From(new Dictionary<string, string>
        {
            ["metadata.broker.list"] = "a:9092",
            ["producer.type"] = "async",
            ["request.required.acks"] = "1",
            ["queue.buffering.max.ms"] = "5000",
            ["queue.enqueue.timeout.ms"] = "-1",
            ["compression.codec"] = "2",
            ["message.timeout.ms"] = "200000",
        });
        Assert.Equal("a:9092", options.BootstrapServers.ToString());
        Assert.Equal((Acks.Leader, CompressionType.Snappy), (options.Acks, options.Compression));
        Assert.Equal((5, 200), (options.Linger.TotalSeconds, options.DeliveryTimeout.TotalSeconds));
        Assert.Equal(int.MaxValue, options.BlockMax.TotalMilliseconds);
        Assert.Empty(options.IgnoredProperties);
    }

    [Fact]
    public void One_file_serves_all_kinds_of_clients()
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["group.id"] = "g",
            ["linger.ms"] = "3",
        };
        Assert.Equal(["group.id", "linger.ms"], ClientOptions.From(properties).IgnoredProperties);
        Assert.Equal(["group.id"], ProducerOptions.From(properties).IgnoredProperties);
        Assert.Equal(("g", "linger.ms"), (
            ConsumerOptions.From(properties).GroupId, ConsumerOptions.From(properties).IgnoredProperties.Single()));
    }

    [Fact]
    public void An_unknown_property_suggests_a_similar_one()
    {
        ClientOptionException error = Assert.Throws<ClientOptionException>(() => ConsumerOptions.From(
            new Dictionary<string, string> { ["bootstrap.servers"] = "a:1", ["auto.offset.rest"] = "earliest" }));
        Assert.Contains("did you mean auto.offset.reset?", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_position_can_be_reset_to_a_time()
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["auto.offset.reset"] = "by_duration:P1DT2H",
        };
        ConsumerOptions options = ConsumerOptions.From(properties);
        Assert.Equal(AutoOffsetReset.ByDuration, options.AutoOffsetReset);
        Assert.Equal(TimeSpan.FromHours(26), options.AutoOffsetResetAge);
        foreach (string wrong in new[] { "by_duration:", "by_duration:1h", "by_duration:-PT1H" })
        {
            properties["auto.offset.reset"] = wrong;
            Assert.Throws<ClientOptionException>(() => ConsumerOptions.From(properties));
        }
    }

    [Fact]
    public void Backoff_doubles_up_to_its_maximum()
    {
        Backoff backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));
        ProducerScript.FixedEntropy entropy = new();
        for (int failures = 1; failures < 100; failures++)
        {
            double middle = Math.Min(100 * Math.Pow(2, failures - 1), 1000);
            Assert.InRange(backoff.Wait(failures, entropy)
                .TotalMilliseconds, middle * 0.8 - 1, Math.Min(middle * 1.2, 1000));
        }
    }

    [PeerTheory(NeedsKafka = true)]
    [InlineData("consumer")]
    [InlineData("producer")]
    [InlineData("admin")]
    [Trait("Suite", "Interop")]
    public void Every_property_of_Kafkas_clients_is_known(string client)
    {
        string table = Path.GetFullPath(Path.Combine(
            Path.GetDirectoryName(SharedFolder.Launcher)!, "..", "kafka-data", "configs", $"{client}.tsv"));
        Assert.True(File.Exists(table), $"Apache Kafka was found, but not the table of its properties: {table}");
        foreach (string line in File.ReadLines(table).Skip(1))
        {
            string[] columns = line.Split('\t');
            if (columns[0] is "transactional.id" or "security.protocol" or "bootstrap.servers"
                || columns[2] is "null" or "<required>" or "")
            {
                continue;
            }

            Dictionary<string, string> properties = new()
            {
                ["bootstrap.servers"] = "a:9092",
                [columns[0]] = columns[2].Replace("class ", "", StringComparison.Ordinal),
            };
            _ = client switch
            {
                "consumer" => ConsumerOptions.From(properties) as ClientOptions,
                "producer" => ProducerOptions.From(properties),
                _ => AdminOptions.From(properties),
            };
        }
    }
}
