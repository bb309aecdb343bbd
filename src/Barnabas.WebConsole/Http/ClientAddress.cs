using System.Net;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>Where a request comes from.</summary>
/// <param name="Address">The browser's address, as far as trusted proxies report it.</param>
/// <param name="Proxy">The peer of the connection, if it has reported <paramref name="Address"/>.</param>
internal sealed record ClientAddress(IPAddress Address, IPAddress? Proxy)
{
    /// <param name="trustedProxies">Loopback is always trusted.</param>
    public static ClientAddress Of(HttpContext context, IReadOnlyList<IPNetwork> trustedProxies)
    {
        IPAddress peer = Unmapped(context.Connection.RemoteIpAddress ?? IPAddress.None);
        ClientAddress client = new(peer, null);
        // Each proxy appends its peer. What precedes the first untrusted address was written by the browser.
        foreach (string hop in Hops(context.Request.Headers).Reverse())
        {
            if (!(IPAddress.IsLoopback(client.Address)
                    || trustedProxies.Any(network => network.Contains(client.Address)))
                || !IPEndPoint.TryParse(hop.Trim(' ', '\t', '"'), out IPEndPoint? reported))
            {
                break;
            }

            client = new ClientAddress(Unmapped(reported.Address), peer);
        }

        return client;
    }

    public override string ToString() => Proxy is null ? $"{Address}" : $"{Address} through {Proxy}";

    private static IEnumerable<string> Hops(IHeaderDictionary headers) =>
        headers.TryGetValue("X-Forwarded-For", out var list) ? list.ToString().Split(',')
        : headers.TryGetValue("Forwarded", out var elements) ? elements.ToString().Split(',').Select(ForOf)
        : [headers["X-Real-IP"].ToString()];

    /// <summary>The parameter <c>for</c> of an element of <c>Forwarded</c> (RFC 7239); empty if it has none.</summary>
    private static string ForOf(string element) => element.Split(';', StringSplitOptions.TrimEntries)
        .FirstOrDefault(static pair => pair.StartsWith("for=", StringComparison.OrdinalIgnoreCase))?["for=".Length..]
        ?? "";

    private static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
