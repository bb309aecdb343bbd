using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>A request that has been passed to a connection and waits for its response.</summary>
internal abstract class PendingRequest(ApiKeyFacts api, short version, MonotonicTime begun, TimeSpan timeout)
{
    public ApiKeyFacts Api { get; } = api;

    public short Version { get; } = version;

    public MonotonicTime Begun { get; } = begun;

    public TimeSpan Timeout { get; } = timeout;

    /// <summary>
    /// Set when the request is queued for writing, and postponed by the time for which the broker throttles the client.
    /// </summary>
    public MonotonicTime Deadline { get; set; }

    /// <summary>True for the requests of an authentication, which pass those that wait for it.</summary>
    public bool IsLogin => Api.Key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate;

    /// <summary>Completes with the request.</summary>
    public abstract Task Completion { get; }

    /// <inheritdoc cref="ResponseWait.UsualFor"/>
    public TimeSpan UsualWait { get; set; }

    public int CorrelationId { get; set; }

    /// <summary>
    /// How long the broker does not listen to this client because of its quotas; 0 before the response.
    /// </summary>
    public int ThrottleTimeMs { get; protected set; }

    /// <summary>Set if the caller returns the memory of the response for reuse.</summary>
    public ResponseMemory? Memory { get; set; }

    /// <summary>Decodes the response body. Returns false if it does not parse.</summary>
    public abstract bool TryRead(ref KafkaReader body);

    /// <summary>Completes the request with the response that was read, or with an empty one (acks=0).</summary>
    public abstract void Complete();

    public abstract void Fail(KafkaException error);
}
