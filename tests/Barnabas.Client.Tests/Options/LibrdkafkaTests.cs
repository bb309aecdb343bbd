namespace Barnabas.Client.Tests;

/// <summary>Configurations that were written for Confluent.Kafka.</summary>
public sealed class LibrdkafkaTests
{
    /// <summary>What applications set most often, and the rest with its defaults.</summary>
    private const string Common = """
        api.version.fallback.ms=0 api.version.request=true api.version.request.timeout.ms=10000 broker.address.family=v4
        broker.address.ttl=1000 broker.version.fallback=0.10.0 compression.level=-1 coordinator.query.interval.ms=600000
        debug=broker,topic delivery.report.only.error=false dotnet.cancellation.delay.max.ms=100
        enable.random.seed=true enable.sasl.oauthbearer.unsecure.jwt=false enable.ssl.certificate.verification=true
        log.connection.close=false log.queue=false log.thread.name=true log_level=6 max.in.flight=5
        message.copy.max.bytes=65535 message.max.bytes=1000000 plugin.library.paths= receive.message.max.bytes=100000000
        reconnect.backoff.jitter.ms=0 socket.blocking.max.ms=1000 socket.keepalive.enable=true socket.max.fails=1
        socket.nagle.disable=true socket.receive.buffer.bytes=0 socket.send.buffer.bytes=0 socket.timeout.ms=60000
        statistics.interval.ms=5000 topic.blacklist= topic.metadata.propagation.max.ms=30000
        topic.metadata.refresh.fast.cnt=10 topic.metadata.refresh.fast.interval.ms=250
        topic.metadata.refresh.interval.ms=-1 topic.metadata.refresh.sparse=true
        """;

    private const string Producing = """
        compression.codec=lz4 dotnet.producer.enable.delivery.reports=true enable.gapless.guarantee=false
        message.send.max.retries=3 message.timeout.ms=0 partitioner=consistent_random produce.offset.report=false
        queue.buffering.backpressure.threshold=1 queue.buffering.max.kbytes=1048576 queue.buffering.max.ms=5
        queuing.strategy=fifo request.required.acks=-1 sticky.partitioning.linger.ms=10
        """;

    private const string Consuming = """
        auto.offset.reset=smallest consume.callback.max.messages=0 enable.auto.offset.store=true
        enable.partition.eof=false fetch.error.backoff.ms=500 fetch.message.max.bytes=1048576 fetch.wait.max.ms=500
        fetch.queue.backoff.ms=1000 group.id=g group.protocol.type=consumer offset.store.method=broker
        offset.store.path=. offset.store.sync.interval.ms=-1 partition.assignment.strategy=range,roundrobin
        queued.max.messages.kbytes=65536 queued.min.messages=100000
        """;

    [Fact]
    public void They_are_accepted()
    {
        ProducerOptions producer = ProducerOptions.From(Properties($"{Common} {Producing}"));
        Assert.Equal((Acks.All, 1L << 30), (producer.Acks, producer.BufferBytesMax));
        Assert.Equal(int.MaxValue, producer.DeliveryTimeout.TotalMilliseconds);
        Assert.Equal(100_000_000, producer.ResponseBytesMax);
        ConsumerOptions consumer = ConsumerOptions.From(Properties($"{Common} {Consuming}"));
        Assert.Equal(AutoOffsetReset.Earliest, consumer.AutoOffsetReset);
        Assert.Equal(int.MaxValue, consumer.MetadataAgeMax.TotalMilliseconds);
        Assert.Contains("statistics.interval.ms", consumer.IgnoredProperties);
        Assert.DoesNotContain("socket.keepalive.enable", consumer.IgnoredProperties);
        Assert.True(consumer.EnableAutoOffsetStore);
        Assert.False(ConsumerOptions.From(Properties("enable.auto.offset.store=false")).EnableAutoOffsetStore);
    }

    /// <summary>Only librdkafka's name of the delivery timeout has its rules; Kafka's has those of Kafka.</summary>
    [Theory]
    [InlineData("message.timeout.ms=5000", 5000, 4995)]
    [InlineData("message.timeout.ms=5000 request.timeout.ms=1000", 5000, 1000)]
    [InlineData("message.timeout.ms=300000", 300_000, 30_000)]
    [InlineData("message.timeout.ms=5000 linger.ms=0.5", 5000, 4999)]
    public void A_short_delivery_timeout_shortens_that_of_requests(string properties, int delivery, int request)
    {
        ProducerOptions options = ProducerOptions.From(Properties(properties));
        Assert.Equal(
            (delivery, request), (options.DeliveryTimeout.TotalMilliseconds, options.RequestTimeout.TotalMilliseconds));
        Assert.Throws<ClientOptionException>(() => ProducerOptions.From(Properties("delivery.timeout.ms=5000")));
    }

    [Theory]
    [InlineData("linger.ms=0.5", 1)]
    [InlineData("queue.buffering.max.ms=1.5 linger.ms=20", 20)]
    [InlineData("linger.ms=20 queue.buffering.max.ms=1.5", 20)]
    [InlineData("queue.buffering.max.ms=1.5", 2)]
    public void A_fraction_of_a_millisecond_is_rounded_up(string properties, int linger) =>
        Assert.Equal(linger, ProducerOptions.From(Properties(properties)).Linger.TotalMilliseconds);

    /// <summary>Never is 0 there and -1 in Java.</summary>
    [Theory]
    [InlineData("client.id=a", 540_000)]
    [InlineData("connections.max.idle.ms=1000", 1000)]
    [InlineData("connections.max.idle.ms=0", null)]
    [InlineData("connections.max.idle.ms=-1", null)]
    public void Idle_connections_are_closed_or_not(string properties, int? milliseconds) => Assert.Equal(
        milliseconds, ClientOptions.From(Properties(properties)).ConnectionIdleMax?.TotalMilliseconds);

    [Theory]
    [InlineData("enable.partition.eof=true", "EndOffset")]
    [InlineData("queue.buffering.max.messages=100000", "buffer.memory")]
    public void What_works_otherwise_here_is_refused_with_advice(string property, string advice)
    {
        ClientOptionException error =
            Assert.Throws<ClientOptionException>(() => ClientOptions.From(Properties(property)));
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gzip", "12", 9)]
    [InlineData("lz4", "12", 12)]
    [InlineData("lz4", "0", null)]
    [InlineData("zstd", "-1", 3)]
    public void One_level_is_for_all_codecs(string codec, string level, int? expected) => Assert.Equal(
        expected,
        ProducerOptions.From(Properties($"compression.type={codec} compression.level={level}")).CompressionLevel);

    private static Dictionary<string, string> Properties(string text) => $"bootstrap.servers=a:9092 {text}"
        .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        .Select(static property => property.Split('=', 2))
        .ToDictionary(static pair => pair[0], static pair => pair[1]);
}
