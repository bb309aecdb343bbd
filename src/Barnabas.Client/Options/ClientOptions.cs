using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Options that all clients have in common. Immutable. Unless noted, defaults are those of the Kafka property named in
/// each description.
/// </summary>
public record ClientOptions
{
    private protected const string ServersKey = "bootstrap.servers";

    // What a response contains besides records, as in librdkafka.
    private const int FetchOverhead = 512;

    private readonly ClientEvents? _events;

    /// <summary>
    /// <c>bootstrap.servers</c>: one or more <c>host:port</c>. Used only to discover the cluster; after that the client
    /// connects to the addresses that the brokers advertise.
    /// </summary>
    public required BrokerList BootstrapServers { get; init; }

    /// <summary>
    /// <c>client.id</c>, default <c>barnabas</c>: identifies the client in the broker's logs, metrics and quotas.
    /// </summary>
    public string ClientId { get; init; } = "barnabas";

    /// <summary>TLS options; null for unencrypted connections.</summary>
    public TlsOptions? Tls { get; init; }

    /// <summary>SASL credentials; null for no SASL authentication.</summary>
    public SaslCredentials? Sasl { get; init; }

    /// <summary>
    /// <c>request.timeout.ms</c>, default 30 s. A connection on which a request times out is closed, because the
    /// requests behind it cannot be answered either.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// <c>retry.backoff.ms</c>, default 100 ms; doubles with each failure up to <see cref="RetryBackoffMax"/>, with ±20
    /// % jitter.
    /// </summary>
    public TimeSpan RetryBackoff { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary><c>retry.backoff.max.ms</c>, default 1 s.</summary>
    public TimeSpan RetryBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// <c>reconnect.backoff.ms</c>, default 50 ms; doubles with each failure up to <see cref="ReconnectBackoffMax"/>,
    /// with ±20 % jitter.
    /// </summary>
    public TimeSpan ReconnectBackoff { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary><c>reconnect.backoff.max.ms</c>, default 1 s.</summary>
    public TimeSpan ReconnectBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// <c>socket.connection.setup.timeout.ms</c>, default 10 s: the limit for connecting, the TLS handshake, version
    /// negotiation and authentication together.
    /// </summary>
    public TimeSpan ConnectionSetupTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// <c>connections.max.idle.ms</c>, default 9 min, just below the limit of brokers: a connection without requests is
    /// closed after this time and opened again when it is needed. Null for never.
    /// </summary>
    public TimeSpan? ConnectionIdleMax { get; init; } = TimeSpan.FromMinutes(9);

    /// <summary>
    /// <c>metadata.max.age.ms</c>, default 5 min: metadata is refreshed after this time even without errors.
    /// </summary>
    public TimeSpan MetadataAgeMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// <c>metadata.recovery.strategy</c>, default true, which is <c>rebootstrap</c>: when no known broker responds, the
    /// client asks the bootstrap servers again. False is <c>none</c>.
    /// </summary>
    public bool Rebootstrap { get; init; } = true;

    /// <summary>
    /// <c>metadata.cluster.check.enable</c>, default true (KIP-1242): the client refuses a broker whose address now
    /// belongs to another cluster or broker. Without <see cref="Rebootstrap"/> nothing is checked.
    /// </summary>
    public bool CheckCluster { get; init; } = true;

    /// <summary>
    /// The largest response in bytes that the client accepts, default 256 MiB. In librdkafka
    /// <c>receive.message.max.bytes</c>; Kafka has no such option, but without it a broker could make the client
    /// allocate 2 GiB. Must exceed <c>fetch.max.bytes</c> by 512, and the largest record batch.
    /// </summary>
    public int ResponseBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>
    /// <c>fetch.max.bytes</c> of a consumer that does not set it: Kafka's 50 MiB, or what fits into a response.
    /// </summary>
    internal int FetchBytesDefault => Math.Clamp(ResponseBytesMax - FetchOverhead, 0, 50 * 1024 * 1024);

    /// <summary>
    /// The compression codecs; by default all four in managed code. Applications can supply codecs that use native
    /// libraries.
    /// </summary>
    public CompressionCodecs Codecs { get; init; } = ManagedCodecs.Create();

    /// <summary>
    /// Called with what the client notices in the background and would be worth logging: lost connections, topics that
    /// do not exist, offsets that are out of range. Called on the thread pool, with one event at a time; what repeats
    /// is reported once a minute. Closing a client waits for it up to a second. Exceptions that it throws go to
    /// <see cref="TaskScheduler.UnobservedTaskException"/>.
    /// </summary>
    public Action<ClientEvent>? EventRaised
    {
        get => _events?.Callback;
        init => _events = value is null ? null : new ClientEvents(value);
    }

    /// <summary>
    /// Called after each failed attempt to connect, before the next one. May be called from any thread; must be short
    /// and must not throw. Null to report them to <see cref="EventRaised"/>.
    /// </summary>
    public Action<ConnectionFailure>? ConnectionFailed { get; init; }

    /// <summary>The time source; replaced only in tests.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The source of random numbers for jitter and partitioning; replaced only in tests.</summary>
    public IEntropy Entropy { get; init; } = new SystemEntropy();

    /// <summary>Opens the stream to a broker before TLS; null for TCP. Set only in tests.</summary>
    internal Func<BrokerAddress, CancellationToken, ValueTask<Stream>>? Connect { get; init; }

    /// <summary>True for a connection that works without the thread pool once it is open.</summary>
    internal bool HasOwnThread { get; init; }

    /// <summary>
    /// Properties passed to <see cref="From"/> that have no effect: they belong to other kinds of clients, to Kafka's
    /// Java classes, or to features that this client does not have. Worth logging.
    /// </summary>
    public IReadOnlyList<string> IgnoredProperties { get; init; } = [];

    /// <summary>
    /// Reads the common options from Kafka properties; properties specific to producers or consumers are ignored. Pass
    /// the result on to other options: <c>new ProducerOptions(common) { Linger = … }</c>.
    /// </summary>
    /// <param name="properties">
    /// Property values by name. Names may be those of the current Kafka documentation, of Kafka 0.8 or of librdkafka.
    /// </param>
    /// <exception cref="ClientOptionException">
    /// A name is unknown or a value is invalid. The message says how to correct it.
    /// </exception>
    public static ClientOptions From(IReadOnlyDictionary<string, string> properties)
    {
        OptionReader reader = new(properties);
        return FromReader(reader) with { IgnoredProperties = reader.Complete() };
    }

    /// <summary>Null unless the properties were written for Confluent.Kafka and chose no defaults.</summary>
    private protected UnsetProperties? Unset { get; init; }

    /// <summary>
    /// The options that decide about records and have another value than Confluent's default, each with a description.
    /// </summary>
    private protected virtual IEnumerable<(string Key, string Difference)> DifferencesFromConfluent() => [];

    /// <summary>True if brokers of another cluster are refused.</summary>
    internal bool ChecksCluster => CheckCluster && Rebootstrap;

    /// <summary>Notifies the application of an event. May be called under a lock.</summary>
    internal void Raise(ClientEvent raised) => _events?.Raise(raised, Time.Monotonic);

    /// <summary>Call when a client is closed: waits for the callbacks of its events, but not long.</summary>
    internal Task FinishEventsAsync() => _events?.FinishAsync(Time) ?? Task.CompletedTask;

    /// <summary>Call when a client is created: validates the options and reports properties without effect.</summary>
    internal void Begin()
    {
        Validate();
        if (IgnoredProperties.Count > 0)
        {
            Raise(ClientEvent.PropertiesIgnored(IgnoredProperties));
        }

        foreach ((string key, string difference) in DifferencesFromConfluent())
        {
            if (Unset?.Contains(key) == true)
            {
                Raise(ClientEvent.DefaultDiffers(key, difference, Unset.Evidence));
            }
        }
    }

    /// <summary>Validates the options.</summary>
    internal virtual void Validate()
    {
        if (BootstrapServers is not { Count: > 0 })
        {
            throw new ClientOptionException(
                ServersKey, null, "must contain at least one broker, such as localhost:9092");
        }

        RequireRange("request.timeout.ms", RequestTimeout);
        RequireRange("retry.backoff.ms", RetryBackoff);
        RequireRange("retry.backoff.max.ms", RetryBackoffMax);
        RequireRange("reconnect.backoff.ms", ReconnectBackoff);
        RequireRange("reconnect.backoff.max.ms", ReconnectBackoffMax);
        RequireRange("socket.connection.setup.timeout.ms", ConnectionSetupTimeout);
        RequireRange("metadata.max.age.ms", MetadataAgeMax);
        if (ConnectionIdleMax is { } idle)
        {
            RequireRange("connections.max.idle.ms", idle, 1);
        }
    }

    /// <summary>
    /// Checks the range of a value. Needed in addition to the checks in <see cref="From"/>, because options can also be
    /// set directly.
    /// </summary>
    private protected static void RequireRange(string key, long value, long min)
    {
        if (value < min)
        {
            throw new ClientOptionException(key, $"{value}", $"must be at least {min}");
        }
    }

    /// <inheritdoc cref="RequireRange(string, long, long)"/>
    private protected static void RequireRange(string key, TimeSpan value, long min = 0)
    {
        // Timers accept no more than this, and some treat -1 ms as infinite.
        if (value < TimeSpan.FromMilliseconds(min) || value > TimeSpan.FromMilliseconds(int.MaxValue))
        {
            throw new ClientOptionException(
                key, $"{value.TotalMilliseconds}", $"must be between {min} and {int.MaxValue} ms, which is 24 days");
        }
    }

    /// <summary>
    /// Checks <c>fetch.max.bytes</c>. A response above the limit closes the connection each time it is fetched.
    /// </summary>
    private protected void RequireFetchBytes(int fetchBytesMax)
    {
        RequireRange("fetch.max.bytes", fetchBytesMax, 0);
        if ((long)fetchBytesMax + FetchOverhead > ResponseBytesMax)
        {
            throw new ClientOptionException(
                "fetch.max.bytes",
                $"{fetchBytesMax}",
                $"must be at least {FetchOverhead} less than receive.message.max.bytes, which is {ResponseBytesMax}");
        }
    }

    /// <summary>Reads the common options from Kafka properties.</summary>
    /// <param name="reader">The properties.</param>
    /// <param name="serversKey">The property with the addresses to connect to first.</param>
    internal static ClientOptions FromReader(OptionReader reader, string serversKey = ServersKey)
    {
        reader.UseConfluentDefaults(ConfluentDefaults.Common);
        (bool usesTls, bool usesSasl) = reader.OneOf("security.protocol", (false, false),
            ("PLAINTEXT", (false, false)), ("SSL", (true, false)),
            ("SASL_PLAINTEXT", (false, true)), ("SASL_SSL", (true, true)));
        // -1 means never in Java, 0 in librdkafka.
        TimeSpan idleMax = reader.Milliseconds("connections.max.idle.ms", TimeSpan.FromMinutes(9), min: -1);
        ClientOptions options = new()
        {
            BootstrapServers = reader.Text(serversKey) ?? "",
            ClientId = reader.Text("client.id", "barnabas"),
            Tls = usesTls ? TlsProperties.Read(reader) : null,
            Sasl = usesSasl ? SaslProperties.Read(reader) : null,
            RequestTimeout = reader.Milliseconds("request.timeout.ms", TimeSpan.FromSeconds(30)),
            RetryBackoff = reader.Milliseconds("retry.backoff.ms", TimeSpan.FromMilliseconds(100)),
            RetryBackoffMax = reader.Milliseconds("retry.backoff.max.ms", TimeSpan.FromSeconds(1)),
            ReconnectBackoff = reader.Milliseconds("reconnect.backoff.ms", TimeSpan.FromMilliseconds(50)),
            ReconnectBackoffMax = reader.Milliseconds("reconnect.backoff.max.ms", TimeSpan.FromSeconds(1)),
            ConnectionSetupTimeout =
                reader.Milliseconds("socket.connection.setup.timeout.ms", TimeSpan.FromSeconds(10)),
            ConnectionIdleMax = idleMax > TimeSpan.Zero ? idleMax : null,
            MetadataAgeMax = reader.Milliseconds("metadata.max.age.ms", TimeSpan.FromMinutes(5)),
            Rebootstrap = reader.OneOf("metadata.recovery.strategy", true, ("rebootstrap", true), ("none", false)),
            CheckCluster = reader.Flag("metadata.cluster.check.enable", true),
            ResponseBytesMax = reader.Integer("receive.message.max.bytes", 256 * 1024 * 1024, 1000),
        };
        options.Validate();
        return options;
    }
}
