using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Barnabas.Client.Hosting;

/// <summary>Registers Kafka clients with the dependency injection container of a host.</summary>
public static class KafkaServices
{
    /// <summary>
    /// Registers a singleton <see cref="KafkaProducer"/> for bytes, with options from the configuration of the host.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="section">The section with the properties. Its subsection <c>Producer</c> applies too.</param>
    /// <param name="serviceKey">The key of the service; null for none.</param>
    public static IServiceCollection AddKafkaProducer(
        this IServiceCollection services, string section = "Kafka", object? serviceKey = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(section);
        return AddProducer(
            services,
            provider => ProducerOptions.From(Configured(provider, section, "Producer")),
            static (_, options) => new KafkaProducer(options),
            serviceKey);
    }

    /// <summary>Like the overload for finished options, with options from the configuration of the host.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="section">The section with the properties. Its subsection <c>Producer</c> applies too.</param>
    /// <param name="keys">The key serializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value serializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="serviceKey">The key of the service; null for none.</param>
    public static IServiceCollection AddKafkaProducer<TKey, TValue>(
        this IServiceCollection services,
        string section = "Kafka",
        ISerializer<TKey>? keys = null,
        ISerializer<TValue>? values = null,
        object? serviceKey = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(section);
        return services.AddKafkaProducer<TKey, TValue>(
            provider => ProducerOptions.From(Configured(provider, section, "Producer")),
            Always(keys),
            Always(values),
            serviceKey);
    }

    /// <summary>
    /// Registers a singleton <see cref="KafkaProducer{TKey, TValue}"/>, also as
    /// <see cref="IKafkaProducer{TKey, TValue}"/>. When the host stops, the records that are still buffered are
    /// delivered, within its <see cref="HostOptions.ShutdownTimeout"/>. Failed deliveries are logged unless
    /// <see cref="ProducerOptions.DeliveryFailed"/> is set.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="options">
    /// The producer's options, for example
    /// <c>ProducerOptions.From(configuration.GetSection("Kafka").ToProperties())</c>.
    /// </param>
    /// <param name="keys">The key serializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value serializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="serviceKey">
    /// The key of the service, which distinguishes producers with the same record type, for example for two clusters;
    /// null for none.
    /// </param>
    public static IServiceCollection AddKafkaProducer<TKey, TValue>(
        this IServiceCollection services,
        ProducerOptions options,
        ISerializer<TKey>? keys = null,
        ISerializer<TValue>? values = null,
        object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddKafkaProducer<TKey, TValue>(_ => options, Always(keys), Always(values), serviceKey);
    }

    /// <summary>
    /// Like the overload for finished options, with functions that can use other services: <c>IOptions</c>, or a
    /// registered schema registry client.
    /// </summary>
    public static IServiceCollection AddKafkaProducer<TKey, TValue>(
        this IServiceCollection services,
        Func<IServiceProvider, ProducerOptions> options,
        Func<IServiceProvider, ISerializer<TKey>>? keys = null,
        Func<IServiceProvider, ISerializer<TValue>>? values = null,
        object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        AddProducer(
            services,
            options,
            (provider, logged) =>
                new KafkaProducer<TKey, TValue>(logged, keys?.Invoke(provider), values?.Invoke(provider)),
            serviceKey);
        return services.AddKeyedSingleton<IKafkaProducer<TKey, TValue>>(
            serviceKey, static (provider, key) => provider.GetRequiredKeyedService<KafkaProducer<TKey, TValue>>(key));
    }

    /// <summary>
    /// Registers a singleton <see cref="KafkaConsumer{TKey, TValue}"/>, also as
    /// <see cref="IKafkaConsumer{TKey, TValue}"/>, for an application that polls by itself in one background service.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="options">Returns the consumer's options.</param>
    /// <param name="keys">
    /// Returns the key deserializer; null selects the one in <see cref="Serdes"/> for the type.
    /// </param>
    /// <param name="values">
    /// Returns the value deserializer; null selects the one in <see cref="Serdes"/> for the type.
    /// </param>
    /// <param name="serviceKey">The key of the service; null for none.</param>
    public static IServiceCollection AddKafkaConsumer<TKey, TValue>(
        this IServiceCollection services,
        Func<IServiceProvider, ConsumerOptions> options,
        Func<IServiceProvider, IDeserializer<TKey>>? keys = null,
        Func<IServiceProvider, IDeserializer<TValue>>? values = null,
        object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        AddShutdown(services).AddKeyedSingleton(serviceKey, (provider, _) =>
        {
            ClientLog log = new(provider.GetRequiredService<ILoggerFactory>(), "Barnabas.Client.Consumer");
            KafkaConsumer<TKey, TValue> consumer =
                new(log.Listen(options(provider)), keys?.Invoke(provider), values?.Invoke(provider));
            provider.GetRequiredService<ClientShutdown>().Add(consumer);
            return consumer;
        });
        return services.AddKeyedSingleton<IKafkaConsumer<TKey, TValue>>(
            serviceKey, static (provider, key) => provider.GetRequiredKeyedService<KafkaConsumer<TKey, TValue>>(key));
    }

    /// <summary>
    /// Registers a consumer that runs as long as the host and passes each record to a <typeparamref name="THandler"/>.
    /// When the host stops, the consumer finishes the records in progress, commits their offsets and leaves the group.
    /// Handlers are cancelled only shortly before <see cref="HostOptions.ShutdownTimeout"/> is over.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="topics">The topics to subscribe to.</param>
    /// <param name="options">The consumer's options; <see cref="ConsumerOptions.GroupId"/> is required.</param>
    /// <param name="parallelism">
    /// The maximum number of records handled concurrently, at least 1. Records with equal keys are handled one at a
    /// time.
    /// </param>
    /// <param name="keys">The key deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="recordFailed">
    /// Decides about a record that cannot be deserialized or whose handler threw. Called for each attempt, from any
    /// thread. Null always retries, so that no record is lost unnoticed.
    /// </param>
    public static IServiceCollection AddKafkaConsumer<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IReadOnlyCollection<string> topics,
        ConsumerOptions options,
        int parallelism = 1,
        IDeserializer<TKey>? keys = null,
        IDeserializer<TValue>? values = null,
        Func<FailedRecord, FailureResponse>? recordFailed = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddKafkaConsumer<TKey, TValue, THandler>(
            topics, _ => options, parallelism, Always(keys), Always(values), recordFailed);
    }

    /// <summary>
    /// Like the overload for finished options, with functions that can use other services: <c>IOptions</c>, or a
    /// registered schema registry client.
    /// </summary>
    public static IServiceCollection AddKafkaConsumer<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IReadOnlyCollection<string> topics,
        Func<IServiceProvider, ConsumerOptions> options,
        int parallelism = 1,
        Func<IServiceProvider, IDeserializer<TKey>>? keys = null,
        Func<IServiceProvider, IDeserializer<TValue>>? values = null,
        Func<FailedRecord, FailureResponse>? recordFailed = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentNullException.ThrowIfNull(topics);
        ArgumentNullException.ThrowIfNull(options);
        return AddService<TKey, TValue, THandler>(services, (provider, handler, log) =>
            new ConsumerService<TKey, TValue>(
                handler,
                log,
                topics,
                options(provider),
                parallelism,
                (keys?.Invoke(provider), values?.Invoke(provider)),
                recordFailed,
                ShutdownTimeout(provider)));
    }

    /// <summary>
    /// Like the overload for finished options, with options from this section of the host's configuration and from its
    /// subsection <c>Consumer</c>.
    /// </summary>
    public static IServiceCollection AddKafkaConsumer<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IReadOnlyCollection<string> topics,
        string section = "Kafka",
        int parallelism = 1,
        IDeserializer<TKey>? keys = null,
        IDeserializer<TValue>? values = null,
        Func<FailedRecord, FailureResponse>? recordFailed = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentException.ThrowIfNullOrEmpty(section);
        return services.AddKafkaConsumer<TKey, TValue, THandler>(
            topics,
            provider => ConsumerOptions.From(Configured(provider, section, "Consumer")),
            parallelism,
            Always(keys),
            Always(values),
            recordFailed);
    }

    /// <summary>
    /// Registers a share group member that runs as long as the host and passes each record to a
    /// <typeparamref name="THandler"/>. If the handler throws, the error is logged and the record is released after a
    /// delay that grows with each delivery: the group redelivers it to any member, up to its delivery count limit.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="topics">The topics to subscribe to.</param>
    /// <param name="options">The consumer's options, with the id of the share group.</param>
    /// <param name="parallelism">The maximum number of records handled concurrently, at least 1.</param>
    /// <param name="keys">The key deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    public static IServiceCollection AddKafkaShareConsumer<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IReadOnlyCollection<string> topics,
        ShareConsumerOptions options,
        int parallelism = 1,
        IDeserializer<TKey>? keys = null,
        IDeserializer<TValue>? values = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddKafkaShareConsumer<TKey, TValue, THandler>(
            topics, _ => options, parallelism, Always(keys), Always(values));
    }

    /// <summary>Like the overload for finished options, with functions that can use other services.</summary>
    public static IServiceCollection AddKafkaShareConsumer<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services,
        IReadOnlyCollection<string> topics,
        Func<IServiceProvider, ShareConsumerOptions> options,
        int parallelism = 1,
        Func<IServiceProvider, IDeserializer<TKey>>? keys = null,
        Func<IServiceProvider, IDeserializer<TValue>>? values = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        ArgumentNullException.ThrowIfNull(topics);
        ArgumentNullException.ThrowIfNull(options);
        return AddService<TKey, TValue, THandler>(services, (provider, handler, log) =>
            new ShareConsumerService<TKey, TValue>(
                handler,
                log,
                topics,
                options(provider),
                parallelism,
                (keys?.Invoke(provider), values?.Invoke(provider)),
                ShutdownTimeout(provider)));
    }

    /// <summary>Adds a health check that succeeds if a broker of the cluster answers within 5 s.</summary>
    /// <param name="checks">The health checks of the host.</param>
    /// <param name="options">The options to connect to the cluster with.</param>
    /// <param name="name">The name of the health check.</param>
    /// <param name="tags">The tags of the health check, such as <c>ready</c>; null for none.</param>
    public static IHealthChecksBuilder AddKafka(
        this IHealthChecksBuilder checks,
        ClientOptions options,
        string name = "kafka",
        IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        return checks.AddKafka(_ => options, name, tags);
    }

    /// <summary>Like the overload for finished options, with a function that can use other services.</summary>
    public static IHealthChecksBuilder AddKafka(
        this IHealthChecksBuilder checks,
        Func<IServiceProvider, ClientOptions> options,
        string name = "kafka",
        IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(checks);
        ArgumentNullException.ThrowIfNull(options);
        // One client for the process: reconnecting for every check would burden the brokers.
        checks.Services.AddKeyedSingleton(name, (provider, _) => new ClusterHealth(options(provider)));
        return checks.Add(new HealthCheckRegistration(
            name, provider => provider.GetRequiredKeyedService<ClusterHealth>(name), failureStatus: null, tags));
    }

    /// <summary>
    /// Adds a health check of the consumers that <c>AddKafkaConsumer</c> and <c>AddKafkaShareConsumer</c> have
    /// registered with a handler. It is degraded while one of them does not get past a record or an error, and fails
    /// when one has ended or a handler has not returned within <c>max.poll.interval.ms</c>.
    /// </summary>
    /// <param name="checks">The health checks of the host.</param>
    /// <param name="name">The name of the health check.</param>
    /// <param name="tags">The tags of the health check, such as <c>ready</c>; null for none.</param>
    public static IHealthChecksBuilder AddKafkaConsumers(
        this IHealthChecksBuilder checks, string name = "kafka-consumers", IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(checks);
        return checks.Add(new HealthCheckRegistration(
            name,
            static provider => new ConsumerHealth(provider.GetServices<IHostedService>()),
            failureStatus: null,
            tags));
    }

    /// <summary>
    /// Returns the keys and values of a configuration section such as <c>"Kafka": { "bootstrap.servers": "…" }</c>, to
    /// be passed to the <c>From</c> method of the client options. Names and values as in Confluent's options are
    /// translated: <c>BootstrapServers</c>, <c>"SecurityProtocol": "SaslSsl"</c>. So are nested sections that spell a
    /// property (<c>Sasl:Username</c>), and arrays. If a property is given under several names, the later source of the
    /// configuration wins. The clients list other nested keys in <see cref="ClientOptions.IgnoredProperties"/>.
    /// </summary>
    public static IReadOnlyDictionary<string, string> ToProperties(this IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(section);
        return ConfiguredProperties.Read(section, subsection: null);
    }

    /// <summary>Like the other overload, with the properties of a subsection such as <c>Consumer</c>.</summary>
    /// <param name="section">The section with the common properties.</param>
    /// <param name="subsection">Its properties replace common ones, except those from a later source.</param>
    public static IReadOnlyDictionary<string, string> ToProperties(
        this IConfigurationSection section, string subsection)
    {
        ArgumentNullException.ThrowIfNull(section);
        ArgumentException.ThrowIfNullOrEmpty(subsection);
        return ConfiguredProperties.Read(section, subsection);
    }

    private static IReadOnlyDictionary<string, string> Configured(
        IServiceProvider provider, string section, string subsection) =>
        provider.GetRequiredService<IConfiguration>().GetRequiredSection(section).ToProperties(subsection);

    private static IServiceCollection AddProducer<TProducer>(
        IServiceCollection services,
        Func<IServiceProvider, ProducerOptions> options,
        Func<IServiceProvider, ProducerOptions, TProducer> create,
        object? serviceKey)
        where TProducer : KafkaProducerBase =>
        AddShutdown(services).AddKeyedSingleton(serviceKey, (provider, _) =>
        {
            ClientLog log = new(provider.GetRequiredService<ILoggerFactory>(), "Barnabas.Client.Producer");
            TProducer producer = create(provider, log.Listen(options(provider)));
            provider.GetRequiredService<ClientShutdown>().Add(producer);
            return producer;
        });

    private static IServiceCollection AddShutdown(IServiceCollection services)
    {
        services.AddOptions().TryAddSingleton<ClientShutdown>();
        return services.AddHostedService(static provider => provider.GetRequiredService<ClientShutdown>());
    }

    private static TimeSpan ShutdownTimeout(IServiceProvider provider) =>
        (provider.GetService<IOptions<HostOptions>>()?.Value ?? new HostOptions()).ShutdownTimeout;

    // Registers the application's handler and the hosted service that passes records to it.
    private static IServiceCollection AddService<
        TKey,
        TValue,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        IServiceCollection services,
        Func<IServiceProvider, IRecordHandler<TKey, TValue>, ClientLog, IHostedService> create)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        services.AddScoped<THandler>();
        return services.AddSingleton(provider => create(
            provider,
            new ScopedHandler<TKey, TValue, THandler>(provider.GetRequiredService<IServiceScopeFactory>()),
            new ClientLog(provider.GetRequiredService<ILoggerFactory>(), typeof(THandler).FullName!)));
    }

    private static Func<IServiceProvider, T>? Always<T>(T? service)
        where T : class => service is null ? null : _ => service;
}
