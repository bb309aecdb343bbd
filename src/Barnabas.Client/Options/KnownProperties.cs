using System.Collections.Frozen;

namespace Barnabas.Client;

/// <summary>
/// The names of all Kafka client properties. A known property that a client does not read has no effect: it belongs to
/// another kind of client (often configured in the same file), to Kafka's Java classes, or to a feature that this
/// client does not have.
/// </summary>
internal static class KnownProperties
{
    public static FrozenSet<string> Names { get; } = new[]
    {
        "acks", "allow.auto.create.topics", "auto.commit.interval.ms", "auto.include.jmx.reporter",
        "auto.offset.reset", "batch.size", "bootstrap.controllers", "bootstrap.resolve.timeout.ms",
        "bootstrap.servers", "buffer.memory", "buffer.memory.allocation.strategy", "check.crcs", "client.dns.lookup",
        "client.id", "client.rack", "compression.gzip.level", "compression.lz4.level", "compression.type",
        "compression.zstd.level", "config.providers", "connections.max.idle.ms", "default.api.timeout.ms",
        "delivery.timeout.ms", "enable.auto.commit", "enable.idempotence", "enable.metrics.push",
        "exclude.internal.topics", "fetch.max.bytes", "fetch.max.wait.ms", "fetch.min.bytes", "group.id",
        "group.instance.id", "group.protocol", "group.remote.assignor", "heartbeat.interval.ms",
        "interceptor.classes", "internal.throw.on.fetch.stable.offset.unsupported", "isolation.level",
        "key.deserializer", "key.serializer", "linger.ms", "max.block.ms", "max.in.flight.requests.per.connection",
        "max.partition.fetch.bytes", "max.poll.interval.ms", "max.poll.records", "max.request.size",
        "metadata.cluster.check.enable", "metadata.max.age.ms", "metadata.max.idle.ms",
        "metadata.recovery.rebootstrap.trigger.ms", "metadata.recovery.strategy", "metric.reporters",
        "metrics.num.samples", "metrics.recording.level", "metrics.sample.window.ms", "partition.assignment.strategy",
        "partitioner.adaptive.partitioning.enable", "partitioner.availability.timeout.ms", "partitioner.class",
        "partitioner.ignore.keys", "partitioner.rack.aware", "receive.buffer.bytes", "reconnect.backoff.max.ms",
        "reconnect.backoff.ms", "request.timeout.ms", "retries", "retry.backoff.max.ms", "retry.backoff.ms",
        "security.protocol", "security.providers", "send.buffer.bytes", "session.timeout.ms",
        "share.acknowledgement.mode", "share.acquire.mode", "socket.connection.setup.timeout.max.ms",
        "socket.connection.setup.timeout.ms", "transaction.timeout.ms", "transaction.two.phase.commit.enable",
        "transactional.id", "value.deserializer", "value.serializer", ConfluentDefaults.Key,
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The <c>ssl.*</c> and <c>sasl.*</c> properties that this client reads.</summary>
    public static FrozenSet<string> SecurityNames { get; } = new[]
    {
        "sasl.jaas.config", "sasl.kerberos.keytab", "sasl.kerberos.service.name", "sasl.mechanism", "sasl.mechanisms",
        "sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.credentials.client.secret",
        "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.secret", "sasl.oauthbearer.extensions",
        "sasl.oauthbearer.header.urlencode",
        "sasl.oauthbearer.scope", "sasl.oauthbearer.token.endpoint.url", "sasl.password", "sasl.username",
        "ssl.ca.certificate.stores", "ssl.ca.location", "ssl.ca.pem", "ssl.certificate.location", "ssl.certificate.pem",
        "ssl.cipher.suites", "ssl.crl.location", "ssl.curves.list", "ssl.enabled.protocols",
        "ssl.endpoint.identification.algorithm", "ssl.key.location", "ssl.key.password", "ssl.key.pem",
        "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.keystore.location", "ssl.keystore.password",
        "ssl.keystore.type", "ssl.sigalgs.list", "ssl.truststore.certificates", "ssl.truststore.location",
        "ssl.truststore.password", "ssl.truststore.type",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>True for <see cref="Names"/> and for all <c>ssl.*</c> and <c>sasl.*</c> properties.</summary>
    public static bool IsKnown(string key) => Names.Contains(key)
        || key.StartsWith("ssl.", StringComparison.Ordinal)
        || key.StartsWith("sasl.", StringComparison.Ordinal);
}
