using System.Globalization;
using System.Net;

namespace Barnabas.ZooKeeper;

/// <summary>The value of <c>zookeeper.connect</c>.</summary>
/// <param name="Chroot">The znode below which all paths lie; empty for the root.</param>
public sealed record ZooKeeperAddress(IReadOnlyList<ZooKeeperServer> Servers, string Chroot)
{
    private const int DefaultPort = 2181;

    /// <summary>False if there are several, or a host name that may stand for several.</summary>
    public bool IsSingleServer => Servers is [var only] && (only.Host == "localhost" || IPAddress.IsValid(only.Host));

    /// <summary>Reads <c>host:port,host:port/chroot</c>. Throws <see cref="FormatException"/>.</summary>
    public static ZooKeeperAddress Parse(string text)
    {
        int slash = text.IndexOf('/');
        string chroot = slash < 0 ? "" : text[slash..].TrimEnd();
        if (chroot.Length > 0 && !ZnodePath.IsValid(chroot))
        {
            throw Malformed(text, $"the chroot '{chroot}' is not a valid path");
        }

        if (chroot.Contains(',') && chroot.Contains(':'))
        {
            throw Malformed(text, "the chroot must be given once, after the last server");
        }

        string[] servers = (slash < 0 ? text : text[..slash])
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return servers.Length == 0
            ? throw Malformed(text, "it names no server")
            : new([.. servers.Select(server => ParseServer(server, text)).Distinct()], chroot == "/" ? "" : chroot);
    }

    public override string ToString() => string.Join(',', Servers) + Chroot;

    private static ZooKeeperServer ParseServer(string server, string text)
    {
        int colon = server.LastIndexOf(':');
        bool hasPort = colon > server.LastIndexOf(']');
        string host = (hasPort ? server[..colon] : server).Trim('[', ']');
        int port = DefaultPort;
        if (hasPort && !(int.TryParse(server[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out port)
            && port is > 0 and <= ushort.MaxValue))
        {
            throw Malformed(text, $"'{server}' has no port between 1 and 65535");
        }

        return host.Length == 0 || host.Any(char.IsWhiteSpace)
            ? throw Malformed(text, $"'{server}' has no valid host")
            : new ZooKeeperServer(host, port);
    }

    private static FormatException Malformed(string text, string reason) =>
        new($"'{text}' is not of the form host:port,host:port/chroot: {reason}.");
}
