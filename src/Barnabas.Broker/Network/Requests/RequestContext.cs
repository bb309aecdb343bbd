using System.Net;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// The principal, listener and client address of a request. The requests of a connection share one context; a forwarded
/// request has that of the original client. From any thread.
/// </summary>
internal sealed class RequestContext(KafkaPrincipal principal, string listenerName, IPAddress address)
{
    public KafkaPrincipal Principal { get; } = principal;

    /// <summary>The listener of this node on which the request, or its envelope, has arrived.</summary>
    public string ListenerName { get; } = listenerName;

    /// <summary>The address of the client.</summary>
    public IPAddress Address { get; } = address;

    /// <summary>The address in the format of Kafka's group metadata.</summary>
    public string ClientHost => field ??= $"/{Address}";

    /// <summary>Principal and address as the authorizer compares them; null until the first check.</summary>
    public Requester? Requester { get; set; }

    /// <summary>The context of the broker that has forwarded the request; null if the client sent it here.</summary>
    public RequestContext? ForwardedBy { get; init; }
}
