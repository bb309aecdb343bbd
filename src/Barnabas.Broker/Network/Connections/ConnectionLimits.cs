using System.Collections.Frozen;
using System.Net;

namespace Barnabas.Broker;

/// <summary>Limits of the connections of a node. They are checked before the memory is allocated.</summary>
public sealed record ConnectionLimits
{
    /// <summary>
    /// <c>socket.request.max.bytes</c>: the maximum size of a request in bytes, without its length field. If a longer
    /// one is announced, the connection is closed and nothing is allocated. Default 100 MiB.
    /// </summary>
    public int RequestBytesMax { get; init; } = 104_857_600;

    /// <summary>
    /// <c>max.connections</c>: the maximum number of connections of a <see cref="ConnectionQuota"/>; further ones are
    /// closed immediately. Default unlimited.
    /// </summary>
    public int ConnectionsMax { get; init; } = int.MaxValue;

    /// <summary><c>max.connections.per.ip</c>: the same per remote address. Default unlimited.</summary>
    public int ConnectionsPerAddressMax { get; init; } = int.MaxValue;

    /// <summary><c>max.connections.per.ip.overrides</c>: different limits for individual addresses.</summary>
    public IReadOnlyDictionary<IPAddress, int> ConnectionsPerAddressOverrides { get; init; } =
        FrozenDictionary<IPAddress, int>.Empty;

    /// <summary>
    /// <c>max.connection.creation.rate</c>: new connections per second of a <see cref="ConnectionQuota"/>. Further ones
    /// are accepted, but not read from until it is their turn. Default unlimited.
    /// </summary>
    public int CreationRateMax { get; init; } = int.MaxValue;

    /// <summary>
    /// <c>connections.max.idle.ms</c>: connections without requests and without progress in sending a response are
    /// closed after this time. Zero or less means never. Default 10 minutes.
    /// </summary>
    public TimeSpan IdleMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// <c>barnabas.connection.in.flight.max.bytes</c>: the size of the unanswered requests of a connection, plus 1 KiB
    /// for each. At this limit the connection is not read from until responses were sent. Default 16 MiB.
    /// </summary>
    public long InFlightBytesMax { get; init; } = 16 << 20;

    /// <summary>
    /// <c>barnabas.connection.outbound.max.bytes</c>: the size of unsent responses in memory. At this limit the
    /// connection is not read from until its peer accepts some of them. Default 8 MiB; a single response may be larger.
    /// </summary>
    public long OutboundBytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// <c>barnabas.requests.memory.max.bytes</c>: memory for partially received requests of all connections. If it is
    /// exhausted, others wait, and the connection that has stalled the longest is closed. Only bytes that have arrived
    /// count. Default 1 GiB.
    /// </summary>
    public long PartialBytesMax { get; init; } = 1L << 30;
}
