using System.Collections.Frozen;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Reads the properties of Java's Kafka Streams and of its clients.</summary>
internal static class StreamsProperties
{
    private const string ConsumerPrefix = "consumer.";
    private const string MainConsumerPrefix = "main.consumer.";
    private const string ProducerPrefix = "producer.";
    private const string TagPrefix = "client.tag.";
    private const string TopicPrefix = "topic.";

    private static readonly string[] ClientPrefixes = [ConsumerPrefix, MainConsumerPrefix, ProducerPrefix];

    /// <summary>Prefixes of clients whose options cannot be set one by one.</summary>
    private static readonly string[] IgnoredPrefixes = ["restore.consumer.", "global.consumer.", "admin."];

    /// <summary>The properties that <see cref="Read(OptionReader, ClientOptions)"/> reads.</summary>
    private static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.Ordinal,
        "acceptable.recovery.lag", "application.id", "application.server", "buffered.records.per.partition",
        "cache.max.bytes.buffering", "commit.interval.ms", "dsl.store.format", "errors.dead.letter.queue.topic.name",
        "group.protocol", "max.task.idle.ms", "max.warmup.replicas", "num.standby.replicas", "num.stream.threads",
        "probing.rebalance.interval.ms", "processing.guarantee", "rack.aware.assignment.tags",
        "repartition.purge.interval.ms", "replication.factor", "state.cleanup.delay.ms", "state.dir",
        "statestore.cache.max.bytes", "statestore.uncommitted.max.bytes");

    /// <summary>
    /// Properties that have no effect here: they concern Java's classes and threads, or features that are always on.
    /// </summary>
    private static readonly FrozenSet<string> Ignored = FrozenSet.Create(
        StringComparer.Ordinal,
        "allow.os.group.write.access", "built.in.metrics.version", "default.client.supplier",
        "default.interactive.query.isolation.level", "default.key.serde", "default.list.key.serde.inner",
        "default.list.key.serde.type", "default.list.value.serde.inner", "default.list.value.serde.type",
        "default.value.serde", "enable.transactional.statestores", "log.summary.interval.ms", "poll.ms",
        "processing.exception.handler.global.enabled", "processor.wrapper.class",
        "rack.aware.assignment.non_overlap_cost", "rack.aware.assignment.strategy",
        "rack.aware.assignment.traffic_cost", "state.cleanup.dir.max.age.ms", "task.timeout.ms",
        "topology.description.push.enabled", "upgrade.from", "window.size.ms", "windowed.inner.class.serde",
        "windowstore.changelog.additional.retention.ms");

    /// <summary>Creates the options of an application.</summary>
    /// <exception cref="ClientOptionException">A name is misspelled, or a value is invalid.</exception>
    public static StreamsOptions Read(IReadOnlyDictionary<string, string> properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        List<string> ignored = [];
        properties = Flatten(properties, ignored);
        Dictionary<string, string> own = [];
        Dictionary<string, string> shared = [];
        Dictionary<string, string> tags = [];
        Dictionary<string, string> topics = [];
        foreach ((string key, string value) in properties)
        {
            JavaClasses.Check(key, value);
            if (Names.Contains(key))
            {
                own.Add(key, value);
            }
            else if (key.StartsWith(TagPrefix, StringComparison.Ordinal))
            {
                tags.Add(key[TagPrefix.Length..], value);
            }
            else if (key.StartsWith(TopicPrefix, StringComparison.Ordinal))
            {
                topics.Add(key[TopicPrefix.Length..], value);
            }
            else if (Ignored.Contains(key) || JavaClasses.IsKnown(key)
                || IgnoredPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                ignored.Add(key);
            }
            else if (IsForeign(key, value))
            {
                ignored.Add(key);
            }
            else if (!IsOfOneClient(key))
            {
                shared.Add(key, value);
            }
        }

        var common = ClientOptions.From(shared);
        ClientSettings clients = new(
            ConsumerOptions.From(Merge(
                ClientSettings.ConsumerDefaults, shared, Own(properties, ConsumerPrefix),
                Own(properties, MainConsumerPrefix))),
            ConsumerOptions.From(Merge(shared, Own(properties, ConsumerPrefix))),
            ProducerOptions.From(Merge(ClientSettings.ProducerDefaults, shared, Own(properties, ProducerPrefix))));
        return Read(new OptionReader(own), common) with
        {
            AutoOffsetReset = clients.Consumer.AutoOffsetReset,
            ClientTags = tags,
            TopicConfigs = topics,
            Clients = clients,
            IgnoredProperties = [.. ignored.Concat(clients.IgnoredProperties).Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>
    /// Keys with colons come from nested sections of a host's configuration. Those that spell a property, such as
    /// <c>consumer:max.poll.records</c>, get its name; the others are ignored.
    /// </summary>
    private static Dictionary<string, string> Flatten(
        IReadOnlyDictionary<string, string> properties, List<string> ignored)
    {
        Dictionary<string, string> flat = [];
        foreach ((string key, string value) in properties)
        {
            string name = key.Replace(':', '.');
            if (name == key || Names.Contains(name) || ClientPrefixes.Any(
                prefix => StartsWith(name, prefix) && OptionReader.IsKnown(name[prefix.Length..])))
            {
                flat[name] = value;
            }
            else
            {
                ignored.Add(key);
            }
        }

        return flat;
    }

    private static StreamsOptions Read(OptionReader reader, ClientOptions common)
    {
        string application = reader.Text("application.id") is { Length: > 0 } id
            ? id
            : throw new ClientOptionException("application.id", null, "must be set");
        StreamsOptions defaults = new(application, common);
        return defaults with
        {
            Guarantee = reader.OneOf("processing.guarantee", defaults.Guarantee,
                ("at_least_once", ProcessingGuarantee.AtLeastOnce),
                ("exactly_once_v2", ProcessingGuarantee.ExactlyOnce)),
            GroupProtocol = reader.OneOf("group.protocol", defaults.GroupProtocol,
                ("classic", StreamsGroupProtocol.Classic), ("streams", StreamsGroupProtocol.Streams)),
            Workers = reader.Integer("num.stream.threads", defaults.Workers, 1),
            CommitInterval = reader.Has("commit.interval.ms")
                ? reader.Milliseconds("commit.interval.ms", default)
                : null,
            CacheBytesMax = reader.Number(
                "statestore.cache.max.bytes",
                reader.Number("cache.max.bytes.buffering", defaults.CacheBytesMax, 0), 0),
            BufferedRecordsMax = reader.Integer("buffered.records.per.partition", defaults.BufferedRecordsMax, 1),
            TaskIdleMax = reader.Milliseconds("max.task.idle.ms", defaults.TaskIdleMax, -1),
            DslStoreFormat = reader.OneOf("dsl.store.format", defaults.DslStoreFormat,
                ("default", DslStoreFormat.Default), ("headers", DslStoreFormat.Headers)),
            StateDirectory = reader.Text("state.dir", defaults.StateDirectory),
            StateCleanupDelay = reader.Milliseconds("state.cleanup.delay.ms", defaults.StateCleanupDelay, 1),
            UncommittedBytesMax = reader.Number("statestore.uncommitted.max.bytes", defaults.UncommittedBytesMax, -1)
                is >= 0 and var bytes ? bytes : long.MaxValue,
            StandbyReplicas = reader.Integer("num.standby.replicas", defaults.StandbyReplicas, 0),
            WarmupReplicasMax = reader.Integer("max.warmup.replicas", defaults.WarmupReplicasMax, 1),
            AcceptableRecoveryLag = reader.Number("acceptable.recovery.lag", defaults.AcceptableRecoveryLag, 0),
            ProbingRebalanceInterval = reader.Milliseconds(
                "probing.rebalance.interval.ms", defaults.ProbingRebalanceInterval, 60_000),
            ApplicationServer = reader.Text("application.server") is { Length: > 0 } server ? server : null,
            RackAwareTags = reader.List("rack.aware.assignment.tags"),
            ReplicationFactor = reader.Integer("replication.factor", -1, -1, short.MaxValue)
                is > 0 and var replicas ? (short)replicas : null,
            RepartitionPurgeInterval = reader.Milliseconds(
                "repartition.purge.interval.ms", defaults.RepartitionPurgeInterval),
            DeadLetterTopic = reader.Text("errors.dead.letter.queue.topic.name") is { Length: > 0 } topic
                ? topic
                : null,
        };
    }

    /// <summary>
    /// Whether a property belongs to the application itself or to its serdes, such as <c>schema.registry.url</c>.
    /// </summary>
    /// <exception cref="ClientOptionException">The name is unknown, but similar to a known one.</exception>
    private static bool IsForeign(string key, string value)
    {
        string name = key[(ClientPrefixes.FirstOrDefault(prefix => StartsWith(key, prefix))?.Length ?? 0)..];
        if (OptionReader.IsKnown(name))
        {
            return false;
        }

        return OptionReader.Similar(name, [.. KnownProperties.Names, .. Names, .. Ignored, .. JavaClasses.Names])
            is { } similar ? throw OptionReader.Unknown(key, value, similar) : true;
    }

    private static bool IsOfOneClient(string key) => ClientPrefixes.Any(prefix => StartsWith(key, prefix));

    private static bool StartsWith(string key, string prefix) => key.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>The properties with a prefix, without it.</summary>
    private static Dictionary<string, string> Own(IReadOnlyDictionary<string, string> properties, string prefix)
    {
        Dictionary<string, string> own = [];
        foreach ((string key, string value) in properties)
        {
            if (StartsWith(key, prefix) && !IsForeign(key, value))
            {
                string name = key[prefix.Length..];
                own.Add(name, !ClientSettings.IsShared(name)
                    ? value
                    : throw new ClientOptionException(
                        key, value, $"applies to all clients of the application; set {name} without the prefix"));
            }
        }

        return own;
    }

    /// <summary>Unites properties. Later ones replace earlier ones.</summary>
    private static Dictionary<string, string> Merge(params ReadOnlySpan<IReadOnlyDictionary<string, string>> layers)
    {
        Dictionary<string, string> merged = [];
        foreach (IReadOnlyDictionary<string, string> layer in layers)
        {
            foreach ((string key, string value) in layer)
            {
                merged[key] = value;
            }
        }

        return merged;
    }
}
