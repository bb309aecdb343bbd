using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// The consumer and producer properties of an application. What all of its clients have in common is not taken from
/// them but from <see cref="StreamsOptions"/>, so that it can still be changed there.
/// </summary>
/// <param name="Consumer">Options of the consumers that read the input.</param>
/// <param name="Stores">Options of the consumers that read changelogs and the topics of global stores.</param>
/// <param name="Producer">Options of the producers.</param>
internal sealed record ClientSettings(ConsumerOptions Consumer, ConsumerOptions Stores, ProducerOptions Producer)
{
    /// <summary>What Streams sets differently from other consumers.</summary>
    public static readonly IReadOnlyDictionary<string, string> ConsumerDefaults = new Dictionary<string, string>
    {
        ["auto.offset.reset"] = "earliest",
        ["max.poll.records"] = $"{StreamsOptions.PolledRecordsMax}",
        ["max.partition.fetch.bytes"] = $"{StreamsOptions.FetchedBytesMax}",
    };

    /// <summary>What Streams sets differently from other producers.</summary>
    public static readonly IReadOnlyDictionary<string, string> ProducerDefaults = new Dictionary<string, string>
    {
        ["linger.ms"] = $"{StreamsOptions.LingerMs}",
        ["transaction.timeout.ms"] = $"{StreamsOptions.TransactionTimeoutMs}",
    };

    /// <summary>The properties that neither the consumers nor the producers know.</summary>
    public IEnumerable<string> IgnoredProperties => Consumer.IgnoredProperties.Intersect(Producer.IgnoredProperties);

    /// <summary>Whether a property belongs to <see cref="ClientOptions"/>.</summary>
    public static bool IsShared(string key) => key is "bootstrap.servers" or "client.id" or "request.timeout.ms"
        or "retry.backoff.ms" or "retry.backoff.max.ms" or "reconnect.backoff.ms" or "reconnect.backoff.max.ms"
        or "socket.connection.setup.timeout.ms" or "connections.max.idle.ms" or "metadata.max.age.ms"
        or "security.protocol"
        || key.StartsWith("ssl.", StringComparison.Ordinal) || key.StartsWith("sasl.", StringComparison.Ordinal);

    public ConsumerOptions Apply(ConsumerOptions options) => Apply(Consumer, options);

    public ConsumerOptions ApplyToStores(ConsumerOptions options) => Apply(Stores, options);

    public ProducerOptions Apply(ProducerOptions options) => options with
    {
        Acks = Producer.Acks,
        EnableIdempotence = Producer.EnableIdempotence,
        TransactionTimeout = Producer.TransactionTimeout,
        Linger = Producer.Linger,
        BatchBytes = Producer.BatchBytes,
        BufferBytesMax = Producer.BufferBytesMax,
        BlockMax = Producer.BlockMax,
        DeliveryTimeout = Producer.DeliveryTimeout,

        // Shared, but message.timeout.ms may leave less for a request.
        RequestTimeout = TimeSpan.FromTicks(
            Math.Min(options.RequestTimeout.Ticks, (Producer.DeliveryTimeout - Producer.Linger).Ticks)),
        MetadataIdleMax = Producer.MetadataIdleMax,
        RetriesMax = Producer.RetriesMax,
        RequestBytesMax = Producer.RequestBytesMax,
        InFlightMax = Producer.InFlightMax,
        Compression = Producer.Compression,
        CompressionLevel = Producer.CompressionLevel,
        IgnoreKeys = Producer.IgnoreKeys,
        AdaptivePartitioning = Producer.AdaptivePartitioning,
        Partitioner = Producer.Partitioner,
        Rack = Producer.Rack,
        RackAwarePartitioning = Producer.RackAwarePartitioning,
    };

    private static ConsumerOptions Apply(ConsumerOptions from, ConsumerOptions options) => options with
    {
        GroupInstanceId = from.GroupInstanceId,
        Rack = from.Rack,
        SessionTimeout = from.SessionTimeout,
        HeartbeatInterval = from.HeartbeatInterval,
        PollIntervalMax = from.PollIntervalMax,
        PollRecordsMax = from.PollRecordsMax,
        FetchBytesMin = from.FetchBytesMin,
        FetchBytesMax = from.FetchBytesMax,
        PartitionFetchBytesMax = from.PartitionFetchBytesMax,
        FetchWaitMax = from.FetchWaitMax,
        CallTimeout = from.CallTimeout,
        IsolationLevel = from.IsolationLevel,
        CheckCrcs = from.CheckCrcs,
    };
}
