using System.Collections.Frozen;
using System.Globalization;

namespace Barnabas.Client;

/// <summary>
/// Property names of the producer and consumer of Kafka 0.8 and of librdkafka. Each is translated to the current name,
/// or rejected with a message that says what to use instead.
/// </summary>
internal static class PropertyAliases
{
    private static FrozenDictionary<string, PropertyAlias> Table { get; } = new Dictionary<string, PropertyAlias>
    {
        // The producer of Kafka 0.8.
        ["metadata.broker.list"] = new("bootstrap.servers"),
        ["request.required.acks"] = new("acks"),
        ["compression.codec"] = new("compression.type", Value: Codec),
        ["message.send.max.retries"] = new("retries"),
        ["topic.metadata.refresh.interval.ms"] = new("metadata.max.age.ms", Value: NoLimit),
        ["queue.buffering.max.ms"] = new("linger.ms", Value: RoundedUp),
        ["queue.enqueue.timeout.ms"] = new("max.block.ms", Value: NoLimit),
        // The synchronous producer sent each record immediately, which linger.ms=0 does today. Awaiting each record
        // gives the rest of its behaviour.
        ["producer.type"] = new("linger.ms", Value: ProducerType),
        ["batch.num.messages"] = Unsupported("use batch.size, which is in bytes, and linger.ms"),
        ["queue.buffering.max.messages"] = Unsupported("use buffer.memory, which is in bytes"),
        ["compressed.topics"] = Unsupported("compression.type applies to all topics; use one producer per codec"),
        ["serializer.class"] = Unsupported(SerializerAdvice),
        ["key.serializer.class"] = Unsupported(SerializerAdvice),

        // The consumer of Kafka 0.8.
        ["zookeeper.connect"] = Unsupported("clients no longer use ZooKeeper; set bootstrap.servers"),
        ["auto.commit.enable"] = new("enable.auto.commit"),
        ["socket.timeout.ms"] = new("request.timeout.ms"),
        ["socket.receive.buffer.bytes"] = new("receive.buffer.bytes"),
        ["fetch.message.max.bytes"] = new("max.partition.fetch.bytes"),
        ["fetch.wait.max.ms"] = new("fetch.max.wait.ms"),
        ["consumer.timeout.ms"] = Unsupported("pass the timeout to PollAsync"),

        // librdkafka.
        ["message.timeout.ms"] = new("delivery.timeout.ms", Value: ZeroIsNoLimit),
        ["linger.ms"] = new("linger.ms", Value: RoundedUp),
        ["message.max.bytes"] = new("max.request.size"),
        ["max.in.flight"] = new("max.in.flight.requests.per.connection"),
        ["partitioner"] = new("partitioner.class", Value: Partitioner),
        ["queue.buffering.max.kbytes"] = new("buffer.memory", Value: Kilobytes),
        ["socket.send.buffer.bytes"] = new("send.buffer.bytes"),
        ["socket.keepalive.enable"] = new("socket.keepalive.enable", Harmless: "true"),
        ["auto.offset.reset"] = new("auto.offset.reset", Value: Reset),
        ["enable.partition.eof"] = Unsupported(
            "set ConsumerOptions.EndReached instead, or compare Position with EndOffset of the consumer",
            unless: "false"),
        ["offset.store.method"] = Unsupported("offsets are always stored by the brokers", unless: "broker"),
        ["topic.blacklist"] = Unsupported("exclude the topics in the pattern of the subscription", unless: ""),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>The old names.</summary>
    public static IEnumerable<string> Names => Table.Keys;

    /// <summary>Today's name of a property.</summary>
    public static string CurrentName(string key) => Table.GetValueOrDefault(key)?.Name ?? key;

    private const string SerializerAdvice = "pass serializers to the constructor of KafkaProducer<TKey, TValue>";

    /// <summary>Translates an old name and its value. Returns false if the name is current or unknown.</summary>
    /// <exception cref="ClientOptionException">
    /// There is no equivalent property; the message says what to do instead.
    /// </exception>
    public static bool TryTranslate(string key, string value, out string current, out string? translated)
    {
        (current, translated) = (key, value);
        if (!Table.TryGetValue(key, out PropertyAlias? alias))
        {
            return false;
        }

        if (value.Trim().Equals(alias.Harmless, StringComparison.OrdinalIgnoreCase))
        {
            translated = null;
            return true;
        }

        current = alias.Name ?? throw new ClientOptionException(key, value, alias.Advice!);
        translated = alias.Value is null ? value : alias.Value(value.Trim());
        return true;
    }

    private static PropertyAlias Unsupported(string advice, string? unless = null) =>
        new(null, advice, Harmless: unless);

    private static string Codec(string value) => value switch
    {
        "0" => "none",
        "1" => "gzip",
        "2" => "snappy",
        _ => value,
    };

    private static string NoLimit(string value) => value == "-1" ? $"{int.MaxValue}" : value;

    private static string ZeroIsNoLimit(string value) => value == "0" ? $"{int.MaxValue}" : value;

    // librdkafka accepts fractions of a millisecond.
    private static string RoundedUp(string value) => value.Contains('.', StringComparison.Ordinal)
        && decimal.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal milliseconds)
            ? decimal.Ceiling(milliseconds).ToString(CultureInfo.InvariantCulture)
            : value;

    private static string Reset(string value) => value switch
    {
        "smallest" or "beginning" => "earliest",
        "largest" or "end" => "latest",
        "error" => "none",
        _ => value,
    };

    private static string? ProducerType(string value) => value switch
    {
        "sync" => "0",
        "async" => null,
        _ => throw new ClientOptionException("producer.type", value, "must be sync or async; use linger.ms instead"),
    };

    private static string? Partitioner(string value) => value switch
    {
        "consistent_random" => "LibrdkafkaPartitioner",
        "murmur2_random" => null,
        _ => throw new ClientOptionException(
            "partitioner", value, "must be consistent_random or murmur2_random; or set ProducerOptions.Partitioner"),
    };

    private static string Kilobytes(string value) => long.TryParse(value, out long kilobytes)
        ? $"{kilobytes * 1024}"
        : throw new ClientOptionException("queue.buffering.max.kbytes", value, "must be a whole number");
}
