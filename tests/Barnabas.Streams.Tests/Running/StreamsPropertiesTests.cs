using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>The configuration of a Java application.</summary>
public sealed class StreamsPropertiesTests
{
    private static readonly Dictionary<string, string> Least = new()
    {
        ["application.id"] = "counts",
        ["bootstrap.servers"] = "a:1,b:2",
    };

    [Fact]
    public void Without_others_the_options_are_those_of_an_application_that_is_configured_in_code()
    {
        StreamsOptions read = Read();
        StreamsOptions created = new() { ApplicationId = "counts", BootstrapServers = "a:1,b:2" };

        Assert.Equal(
            (created.CommitInterval, created.CacheBytesMax, created.StateDirectory, created.AutoOffsetReset),
            (read.CommitInterval, read.CacheBytesMax, read.StateDirectory, read.AutoOffsetReset));
        Assert.Equal(Values(created.ConsumerOptions(1)), Values(read.ConsumerOptions(1)));
        Assert.Equal(Values(created.StoreConsumerOptions()), Values(read.StoreConsumerOptions()));
        Assert.Equal(Values(created.ProducerOptions(null, Ignore)), Values(read.ProducerOptions(null, Ignore)));
        Assert.Empty(read.IgnoredProperties);
    }

    [Fact]
    public void Names_and_prefixes_are_those_of_Java()
    {
        StreamsOptions options = Read(
            ("num.stream.threads", "3"), ("processing.guarantee", "exactly_once_v2"), ("commit.interval.ms", "500"),
            ("replication.factor", "-1"), ("client.tag.zone", "west"), ("topic.min.insync.replicas", "2"),
            ("dsl.store.format", "HEADERS"),
            ("max.poll.records", "10"), ("consumer.max.poll.records", "20"), ("main.consumer.max.poll.records", "30"),
            ("producer.compression.type", "lz4"), ("linger.ms", "7"), ("request.timeout.ms", "9000"),
            ("default.key.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde"),
            ("deserialization.exception.handler", "org.apache.kafka.streams.errors.LogAndFailExceptionHandler"),
            ("restore.consumer.max.poll.records", "5"), ("key.serializer", "StringSerializer"));

        Assert.Equal(
            (3, ProcessingGuarantee.ExactlyOnce, TimeSpan.FromMilliseconds(500), null),
            (options.Workers, options.Guarantee, options.CommitInterval, options.ReplicationFactor));
        Assert.Equal(DslStoreFormat.Headers, options.DslStoreFormat);
        Assert.Equal(("west", "2"), (options.ClientTags["zone"], options.TopicConfigs["min.insync.replicas"]));
        Assert.Equal(30, options.ConsumerOptions(1).PollRecordsMax);
        ProducerOptions producer = options.ProducerOptions(null, Ignore);
        Assert.Equal((CompressionType.Lz4, 7), (producer.Compression, producer.Linger.TotalMilliseconds));
        Assert.Equal(
            ["default.key.serde", "deserialization.exception.handler", "key.serializer",
                "restore.consumer.max.poll.records"],
            options.IgnoredProperties);

        // What the clients have in common can still be changed.
        ConsumerOptions consumer = (options with { ClientId = "other" }).ConsumerOptions(1);
        Assert.Equal(("other", 9), (consumer.ClientId, consumer.RequestTimeout.Seconds));
    }

    [Theory]
    [InlineData("at_least_once", "read_uncommitted", IsolationLevel.ReadUncommitted)]
    [InlineData("at_least_once", "read_committed", IsolationLevel.ReadCommitted)]
    [InlineData("exactly_once_v2", "read_uncommitted", IsolationLevel.ReadCommitted)]
    public void The_isolation_level_is_that_of_the_application_unless_it_runs_exactly_once(
        string guarantee, string isolation, IsolationLevel expected)
    {
        StreamsOptions read = Read(("processing.guarantee", guarantee), ("isolation.level", isolation));
        StreamsOptions created = Read(("processing.guarantee", guarantee)) with
        {
            Consumer = consumer => consumer with { IsolationLevel = read.Clients!.Consumer.IsolationLevel },
        };
        foreach (StreamsOptions options in (StreamsOptions[])[read, created])
        {
            Assert.Equal(expected, options.ConsumerOptions(1).IsolationLevel);
            Assert.Equal(expected, options.StoreConsumerOptions().IsolationLevel);
        }
    }

    [Fact]
    public void Stores_are_read_with_the_same_settings_as_the_input()
    {
        StreamsOptions read = Read(
            ("client.rack", "west"), ("consumer.fetch.max.bytes", "3000"), ("main.consumer.fetch.min.bytes", "7"),
            ("group.instance.id", "kitchen"));
        Assert.Equal(
            ("west", 3000, 1, null), Text(read.StoreConsumerOptions()));
        StreamsOptions created = Read() with
        {
            Consumer = static consumer => consumer with { Rack = "east", FetchBytesMax = 4000, GroupInstanceId = "x" },
        };
        Assert.Equal(("east", 4000, 1, null), Text(created.StoreConsumerOptions()));

        static (string? Rack, int BytesMax, int BytesMin, string? Instance) Text(ConsumerOptions options) =>
            (options.Rack, options.FetchBytesMax, options.FetchBytesMin, options.GroupInstanceId);
    }

    [Fact]
    public async Task Producers_accept_the_delivery_timeout_of_librdkafka()
    {
        StreamsOptions options = Read(("message.timeout.ms", "5000"));

        await using KafkaProducer<string, string> producer = new(options.ProducerOptions(null, Ignore));

        StreamsOptions shorter = options with { RequestTimeout = TimeSpan.FromSeconds(2) };
        Assert.Equal(2, shorter.ProducerOptions(null, Ignore).RequestTimeout.TotalSeconds);
    }

    [Fact]
    public void Properties_of_serdes_and_of_the_application_are_ignored()
    {
        string[] names =
        [
            "auto.register.schemas", "avro.reflection.allow.null", "avro.remove.java.properties",
            "avro.use.logical.type.converters", "basic.auth.credentials.source", "basic.auth.user.info",
            "bearer.auth.credentials.source", "bearer.auth.token", "consumer.specific.avro.reader",
            "json.fail.invalid.schema", "json.key.type", "json.oneof.for.nullables", "json.value.type",
            "key.subject.name.strategy", "latest.cache.ttl.sec", "latest.compatibility.strict",
            "max.schemas.per.subject", "normalize.schemas", "orders.topic.name", "producer.value.subject.name.strategy",
            "reference.subject.name.strategy", "schema.reflection", "schema.registry.ssl.truststore.location",
            "schema.registry.url", "skip.known.types", "specific.avro.reader", "specific.protobuf.value.type",
            "use.latest.version", "use.schema.id", "value.subject.name.strategy",
        ];
        StreamsOptions options = Read([.. names.Select(static name => (name, "x"))]);
        Assert.Equal(names, options.IgnoredProperties);
    }

    [Theory]
    [InlineData("deserialization.exception.handler", "org.x.LogAndContinueExceptionHandler", "ErrorHandler")]
    [InlineData("topology.optimization", "all", "StreamsBuilder.Build")]
    [InlineData("producer.client.id", "x", "without the prefix")]
    [InlineData("num.stream.thread", "2", "did you mean num.stream.threads?")]
    [InlineData("consumer.max.pol.records", "2", "did you mean max.poll.records?")]
    [InlineData("processing.guarantee", "exactly_once", "exactly_once_v2")]
    public void What_cannot_be_read_is_answered_with_what_to_do(string name, string value, string advice)
    {
        ClientOptionException error = Assert.Throws<ClientOptionException>(() => Read((name, value)));
        Assert.Equal(name, error.Key);
        Assert.Contains(advice, error.Message);
    }

    private static StreamsOptions Read(params (string Name, string Value)[] properties) => StreamsOptions.From(
        Least.Concat(properties.Select(static property => KeyValuePair.Create(property.Name, property.Value)))
            .ToDictionary());

    private static void Ignore(DeliveryFailure failure)
    {
    }

    /// <summary>The values of all public options that can be compared.</summary>
    private static List<string> Values(ClientOptions options) =>
    [
        .. options.GetType().GetProperties()
            .Where(static property => property.PropertyType.IsValueType || property.PropertyType == typeof(string))
            .Select(property => $"{property.Name}={property.GetValue(options)}"),
    ];
}
