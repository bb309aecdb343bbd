using System.Globalization;
using System.Net;

namespace Barnabas.Client;

/// <summary>The address of a broker: a host name or IP address, and a TCP port from 1 to 65535.</summary>
public readonly record struct BrokerAddress(string Host, int Port)
{
    private const int DefaultPort = 9092;

    /// <inheritdoc cref="Parse"/>
    public static implicit operator BrokerAddress(string text) => Parse(text);

    /// <summary>
    /// Parses <c>host:port</c> or <c>[::1]:port</c>, also as a URL such as <c>plaintext://host:port/</c>, whose scheme
    /// has no effect. Without a port it is 9092.
    /// </summary>
    /// <exception cref="ClientOptionException">The text has none of these forms.</exception>
    public static BrokerAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        ReadOnlySpan<char> rest = text.AsSpan().Trim();
        int scheme = rest.IndexOf("://");
        rest = (scheme >= 0 ? rest[(scheme + 3)..] : rest).TrimEnd('/');
        if (IsHostAlone(rest))
        {
            return new BrokerAddress(WithoutBrackets(rest), DefaultPort);
        }

        int colon = rest.LastIndexOf(':');
        if (colon <= 0
            || !int.TryParse(rest[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            || port is < 1 or > 65535)
        {
            throw new ClientOptionException("bootstrap.servers", text, "must be host:port");
        }

        return new BrokerAddress(WithoutBrackets(rest[..colon]), port);
    }

    private static bool IsHostAlone(ReadOnlySpan<char> text) => Uri.CheckHostName(text.ToString()) switch
    {
        UriHostNameType.Dns => text.ContainsAnyExceptInRange('0', '9'),
        // A port alone would pass as a short form of an address.
        UriHostNameType.IPv4 => text.Count('.') == 3,
        // Without brackets the last part is the port, unless no address is left then.
        UriHostNameType.IPv6 => text is ['[', .., ']']
            || (text[0] != '[' && !IPAddress.TryParse(text[..text.LastIndexOf(':')], out _)),
        _ => false,
    };

    private static string WithoutBrackets(ReadOnlySpan<char> host) =>
        (host is ['[', .., ']'] ? host[1..^1] : host).ToString();

    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
