using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Counters of SASL logins.</summary>
public sealed class LoginCounters
{
    public Counter Succeeded { get; } = new();

    public Counter Failed { get; } = new();

    /// <summary>Successful re-authentications (KIP-368).</summary>
    public Counter Repeated { get; } = new();

    public Counter RepetitionsFailed { get; } = new();

    /// <summary>Connections that were closed because they sent a request after their session had expired.</summary>
    public Counter Expired { get; } = new();
}
