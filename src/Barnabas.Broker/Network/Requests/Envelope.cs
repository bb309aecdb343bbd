using System.Net;

using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The Envelope request in which a broker has forwarded the request of a client (KIP-590).</summary>
/// <param name="Version">The version of the Envelope request.</param>
/// <param name="CorrelationId">The correlation id of the Envelope request.</param>
/// <param name="Client">The context of the request inside.</param>
internal sealed record Envelope(short Version, int CorrelationId, RequestContext Client)
{
    /// <summary>
    /// A principal in the format of a custom principal builder counts as anonymous, and an invalid address as none. The
    /// client never gets the identity of the broker.
    /// </summary>
    public static Envelope Of(Request request, EnvelopeRequest message)
    {
        byte[] address = message.ClientHostAddress;
        RequestContext client = new(
            KafkaPrincipal.Deserialize(message.RequestPrincipal) ?? KafkaPrincipal.Anonymous,
            request.Context.ListenerName,
            address.Length is 4 or 16 ? new IPAddress(address) : IPAddress.None)
        {
            ForwardedBy = request.Context,
        };
        return new Envelope(request.Version, request.CorrelationId, client);
    }

    /// <summary>Encodes the response to the request inside: with its header, but without a length.</summary>
    public static EnvelopeResponse Wrap(Request inner, IApiMessage response, short version)
    {
        ReplyBuffer bytes = new();
        bytes.BeginFrame(inner.CorrelationId, inner.Api.ResponseHeaderVersion(version));
        bytes.Append(response, version);
        return new EnvelopeResponse { ResponseData = bytes.Written[sizeof(int)..].ToArray() };
    }
}
