using System.Diagnostics.CodeAnalysis;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>Options of a <see cref="KafkaProducer"/>; defaults are Kafka's.</summary>
public sealed record ProducerOptions : ClientOptions
{
    private readonly bool? _enableIdempotence;

    /// <summary><c>acks</c>, default all: which replicas must acknowledge a record.</summary>
    public Acks Acks { get; init; } = Acks.All;

    /// <summary>
    /// <c>enable.idempotence</c>: the broker discards duplicates caused by retries and keeps the order of up to five
    /// requests in flight. Requires <see cref="Acks.All"/> and <see cref="InFlightMax"/> ≤ 5; the default is true if
    /// both are given.
    /// </summary>
    public bool EnableIdempotence
    {
        get => _enableIdempotence ?? (Acks == Acks.All && InFlightMax <= 5);
        init => _enableIdempotence = value;
    }

    /// <summary>
    /// <c>transactional.id</c>: enables transactions; null for none. Use the same id after a restart, so that the new
    /// instance fences the old one.
    /// </summary>
    public string? TransactionalId { get; init; }

    /// <summary>
    /// <c>transaction.timeout.ms</c>, default 1 min: the coordinator aborts a transaction that is open for longer. At
    /// most the broker's <c>transaction.max.timeout.ms</c>.
    /// </summary>
    public TimeSpan TransactionTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary><c>linger.ms</c>, default 5 ms: how long a batch waits for more records before it is sent.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// <c>batch.size</c> in bytes, default 16384. A larger record gets its own batch. With 0 or 1 every record is sent
    /// in its own batch. With compression it is the size of a compressed batch, which is estimated from earlier ones.
    /// </summary>
    public int BatchBytes { get; init; } = 16384;

    /// <summary>
    /// <c>buffer.memory</c> in bytes, default 32 MiB: the limit for records that are waiting or in flight. When the
    /// buffer is full, producing waits for up to <see cref="BlockMax"/>.
    /// </summary>
    public long BufferBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>
    /// <c>max.block.ms</c>, default 60 s: how long producing may wait for metadata and buffer memory together. Also
    /// limits the transaction calls.
    /// </summary>
    public TimeSpan BlockMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// <c>delivery.timeout.ms</c>, default 2 min: the limit from adding a record to the buffer until it is acknowledged
    /// or fails. At least <see cref="Linger"/> plus <see cref="ClientOptions.RequestTimeout"/>. In a transaction, a
    /// record under way fails when its request does.
    /// </summary>
    public TimeSpan DeliveryTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// <c>metadata.max.idle.ms</c>, default 5 min, at least 5 s: for how long the metadata includes a topic after the
    /// last record for it. The cluster may create a deleted topic again while the metadata includes it.
    /// </summary>
    public TimeSpan MetadataIdleMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// <c>retries</c>, default 2^31-1, so that in effect <see cref="DeliveryTimeout"/> limits the retries.
    /// </summary>
    public int RetriesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// <c>max.request.size</c> in bytes, default 1 MiB: the maximum size of a record and of the batches in one request.
    /// </summary>
    public int RequestBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// <c>max.in.flight.requests.per.connection</c>, default 5. Without idempotence, values above 1 can reorder records
    /// when a request is retried.
    /// </summary>
    public int InFlightMax { get; init; } = 5;

    /// <summary>
    /// <c>compression.type</c>, default none. The codec must be in <see cref="ClientOptions.Codecs"/>.
    /// </summary>
    public CompressionType Compression { get; init; } = CompressionType.None;

    /// <summary><c>compression.*.level</c> of the chosen codec; null takes the codec's default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary>
    /// <c>partitioner.ignore.keys</c>, default false: partitions records with a key as if they had none.
    /// </summary>
    public bool IgnoreKeys { get; init; }

    /// <summary>
    /// <c>partitioner.adaptive.partitioning.enable</c>, default true (KIP-794): records without a key prefer partitions
    /// with shorter queues.
    /// </summary>
    public bool AdaptivePartitioning { get; init; } = true;

    /// <summary>
    /// <c>partitioner.class</c>: chooses the partition of records that do not specify one; null for Kafka's default,
    /// which <see cref="IgnoreKeys"/> and <see cref="AdaptivePartitioning"/> control.
    /// </summary>
    public IPartitioner? Partitioner { get; init; }

    /// <summary><c>client.rack</c>: the rack of this producer; null for none.</summary>
    public string? Rack { get; init; }

    /// <summary>
    /// <c>partitioner.rack.aware</c>, default false (KIP-1123): records without a key go to partitions whose leaders
    /// are in the same <see cref="Rack"/>, if there are any.
    /// </summary>
    public bool RackAwarePartitioning { get; init; }

    /// <summary>
    /// Called for records that could not be delivered and that nobody waits for: they were enqueued without a callback,
    /// or the wait was cancelled. Must be short, because it delays the sender. Exceptions that it throws go to
    /// <see cref="TaskScheduler.UnobservedTaskException"/>. Null to report them to
    /// <see cref="ClientOptions.EventRaised"/>.
    /// </summary>
    public Action<DeliveryFailure>? DeliveryFailed { get; init; }

    /// <summary>What to call for such records; null if the application does not want to know.</summary>
    internal Action<DeliveryFailure>? ReportFailure => DeliveryFailed
        ?? (EventRaised is null ? null : failure => Raise(ClientEvent.DeliveryFailed(failure)));

    /// <summary>Creates options with Kafka's defaults.</summary>
    public ProducerOptions()
    {
    }

    /// <summary>Creates options from those that several clients share; the others have Kafka's defaults.</summary>
    [SetsRequiredMembers]
    public ProducerOptions(ClientOptions common)
        : base(common)
    {
    }

    /// <summary>Reads Kafka's producer properties.</summary>
    /// <inheritdoc cref="ClientOptions.From" path="/param"/>
    /// <inheritdoc cref="ClientOptions.From" path="/exception"/>
    public static new ProducerOptions From(IReadOnlyDictionary<string, string> properties)
    {
        OptionReader reader = new(properties);
        UnsetProperties? unset = reader.UseConfluentDefaults(ConfluentDefaults.Producer);
        Acks acks =
            reader.OneOf("acks", Acks.All, ("all", Acks.All), ("-1", Acks.All), ("0", Acks.None), ("1", Acks.Leader));
        int inFlight = reader.Integer("max.in.flight.requests.per.connection", 5, 1);
        CompressionType compression = reader.OneOf("compression.type", CompressionType.None,
            ("none", CompressionType.None), ("gzip", CompressionType.Gzip), ("snappy", CompressionType.Snappy),
            ("lz4", CompressionType.Lz4), ("zstd", CompressionType.Zstd));
        TimeSpan linger = reader.Milliseconds("linger.ms", TimeSpan.FromMilliseconds(5));
        ClientOptions common = FromReader(reader);
        ProducerOptions options = new(common)
        {
            Acks = acks,
            TransactionalId = reader.Text("transactional.id") is { Length: > 0 } id ? id : null,
            TransactionTimeout = reader.Milliseconds("transaction.timeout.ms", TimeSpan.FromMinutes(1), 1),
            Linger = linger,
            BatchBytes = reader.Integer("batch.size", 16384, 0),
            BufferBytesMax = reader.Number("buffer.memory", 32 * 1024 * 1024, 0),
            BlockMax = reader.Milliseconds("max.block.ms", TimeSpan.FromSeconds(60)),
            DeliveryTimeout = DeliveryTimeoutOf(reader, linger + common.RequestTimeout),
            MetadataIdleMax = reader.Milliseconds("metadata.max.idle.ms", TimeSpan.FromMinutes(5), 5000),
            RetriesMax = reader.Integer("retries", int.MaxValue, 0),
            RequestBytesMax = reader.Integer("max.request.size", 1024 * 1024, 0),
            InFlightMax = inFlight,
            Compression = compression,
            CompressionLevel = LevelOf(reader, compression),
            IgnoreKeys = reader.Flag("partitioner.ignore.keys", false),
            AdaptivePartitioning = reader.Flag("partitioner.adaptive.partitioning.enable", true),
            Partitioner = PartitionerOf(reader.Text("partitioner.class")),
            Rack = reader.Text("client.rack") is { Length: > 0 } rack ? rack : null,
            RackAwarePartitioning = reader.Flag("partitioner.rack.aware", false),
        };
        // As in Kafka: conflicting options disable idempotence, unless it was enabled explicitly; then they are an
        // error.
        if (reader.Has("enable.idempotence"))
        {
            options = options with { EnableIdempotence = reader.Flag("enable.idempotence", true) };
        }

        if (properties.ContainsKey("message.timeout.ms") && !properties.ContainsKey("delivery.timeout.ms"))
        {
            // librdkafka has no rule between its delivery timeout and that of requests: 5 s beside 30 s are common.
            TimeSpan left = options.DeliveryTimeout - linger;
            options = left > TimeSpan.Zero && left < options.RequestTimeout
                ? options with { RequestTimeout = left }
                : options;
        }

        options = options with { IgnoredProperties = reader.Complete(), Unset = unset };
        options.Validate();
        return options;
    }

    /// <summary>
    /// Options with the defaults of Confluent.Kafka and librdkafka instead of Java's, like the property
    /// <c>barnabas.defaults=confluent</c>. Change them with <c>with</c>. The client's guide lists them.
    /// </summary>
    public static ProducerOptions WithConfluentDefaults(BrokerList bootstrapServers) =>
        From(ConfluentDefaults.Preset(bootstrapServers));

    /// <summary>The former name of <see cref="From"/>.</summary>
    [Obsolete("Use From, and IgnoredProperties of its result.")]
    public static ProducerOptions FromProperties(
        IReadOnlyDictionary<string, string> properties, out IReadOnlyList<string> withoutEffect)
    {
        ProducerOptions options = From(properties);
        withoutEffect = options.IgnoredProperties;
        return options;
    }

    /// <summary>Checks the range of each option and the rules between options.</summary>
    internal override void Validate()
    {
        base.Validate();
        RequireRange("transaction.timeout.ms", TransactionTimeout, 1);
        RequireRange("linger.ms", Linger);
        RequireRange("batch.size", BatchBytes, 0);
        RequireRange("buffer.memory", BufferBytesMax, 0);
        RequireRange("max.block.ms", BlockMax);
        RequireRange("delivery.timeout.ms", DeliveryTimeout);
        RequireRange("metadata.max.idle.ms", MetadataIdleMax, 5000);
        RequireRange("retries", RetriesMax, 0);
        RequireRange("max.request.size", RequestBytesMax, 0);
        RequireRange("max.in.flight.requests.per.connection", InFlightMax, 1);
        if (EnableIdempotence && Acks != Acks.All)
        {
            throw new ClientOptionException("acks", null, "must be all if enable.idempotence is true");
        }

        if (EnableIdempotence && InFlightMax > 5)
        {
            // The broker remembers the last five batches of a producer (I-29), so a sixth could be written twice.
            throw new ClientOptionException(
                "max.in.flight.requests.per.connection", null, "must be at most 5 if enable.idempotence is true");
        }

        if (TransactionalId is not null && !EnableIdempotence)
        {
            throw new ClientOptionException("transactional.id", TransactionalId, "requires enable.idempotence=true");
        }

        if (DeliveryTimeout < Linger + RequestTimeout)
        {
            throw new ClientOptionException(
                "delivery.timeout.ms", null, "must be at least linger.ms plus request.timeout.ms");
        }

        if (Compression != CompressionType.None && Codecs.Find(Compression) is null)
        {
            throw new ClientOptionException("compression.type", null, "ClientOptions.Codecs has no such codec");
        }
    }

    private protected override IEnumerable<(string Key, string Difference)> DifferencesFromConfluent()
    {
        if (Partitioner is null)
        {
            yield return (
                "partitioner.class",
                "partitioner is murmur2_random here and consistent_random there, so keys go to other partitions");
        }
    }

    private static IPartitioner? PartitionerOf(string? name) => name?[(name.LastIndexOf('.') + 1)..] switch
    {
        // Some configuration files write a missing value as null. DefaultPartitioner was the default until KIP-794.
        null or "" or "null" or "DefaultPartitioner" => null,
        "RoundRobinPartitioner" => Partitioners.RoundRobin(),
        "LibrdkafkaPartitioner" => Partitioners.Librdkafka,
        _ => throw new ClientOptionException(
            "partitioner.class", name, "is not available; set ProducerOptions.Partitioner to your own IPartitioner"),
    };

    private static TimeSpan DeliveryTimeoutOf(OptionReader reader, TimeSpan least)
    {
        TimeSpan standard = TimeSpan.FromMinutes(2);
        // As in Kafka: the default is raised if linger.ms and request.timeout.ms exceed it; an explicit value is not.
        return reader.Has("delivery.timeout.ms") || least <= standard
            ? reader.Milliseconds("delivery.timeout.ms", standard)
            : least;
    }

    private static int? LevelOf(OptionReader reader, CompressionType compression)
    {
        int gzip = reader.Integer("compression.gzip.level", -1, -1, 9);
        int lz4 = reader.Integer("compression.lz4.level", 9, 1, 17);
        int zstd = reader.Integer("compression.zstd.level", 3, -131072, 22);
        // The one level of librdkafka for all codecs. Its 0 and -1 mean the default of the codec.
        int any = reader.Integer("compression.level", -1, -1, 22);
        if (any > 0 && !reader.Has($"compression.{compression}.level".ToLowerInvariant()))
        {
            return compression == CompressionType.Gzip ? Math.Min(any, 9) : any;
        }

        return compression switch
        {
            CompressionType.Gzip when gzip != -1 => gzip,
            CompressionType.Lz4 when reader.Has("compression.lz4.level") => lz4,
            CompressionType.Zstd => zstd,
            _ => null,
        };
    }
}
