using System.Net;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.ZooKeeper;

/// <summary>The settings of a <see cref="ZooKeeperClient"/>.</summary>
public sealed record ZooKeeperOptions(ZooKeeperAddress Address)
{
    /// <summary>The server may grant another; by default it allows 4 to 40 seconds.</summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(18);

    /// <summary>How long a call waits for a connection.</summary>
    public TimeSpan ConnectionTimeout { get; init; } = TimeSpan.FromSeconds(18);

    /// <summary>The maximum number of calls that are sent and not yet answered.</summary>
    public int InFlightMax { get; init; } = 256;

    /// <summary>The default of <c>jute.maxbuffer</c>. A server closes the connection at a larger request.</summary>
    public int RequestBytesMax { get; init; } = (1 << 20) - 1;

    /// <summary>Servers do not limit replies, and a list of children can be much larger than a request.</summary>
    public int ResponseBytesMax { get; init; } = 64 << 20;

    /// <summary>
    /// The session of an earlier process. It is closed before the first one is created, so that its ephemeral znodes
    /// are gone without waiting for its timeout.
    /// </summary>
    public ZooKeeperSessionKey? PreviousSession { get; init; }

    /// <summary>A session that another client has left open, and that this one continues.</summary>
    public ZooKeeperSessionKey? ContinuedSession { get; init; }

    public bool CreatesChroot { get; init; } = true;

    /// <summary>Finds the addresses of a host name. Blocks; throws if there are none.</summary>
    public Func<string, IPAddress[]> LookUp { get; init; } = Dns.GetHostAddresses;

    /// <summary>Null for connections without TLS.</summary>
    public ITlsConnector? Tls { get; init; }

    /// <summary>Begins a SASL login to a host; null for no login. It may block.</summary>
    public Func<string, ISaslClient>? Login { get; init; }

    /// <summary>The ACL of a new znode, by its path.</summary>
    public Func<string, IReadOnlyList<ZnodeAcl>> AclOf { get; init; } = static _ => ZnodeAcl.Open;
}
