using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Memory for partially received requests of all listeners. When it is exhausted, connections that need more wait, and
/// the one whose request has not grown for the longest time is closed. So peers that send part of a large request and
/// then nothing cannot lock others out. From any reactor.
/// </summary>
internal sealed class PartialRequests(BufferPool buffers)
{
    /// <summary>How often a waiting connection tries again.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// A request that has grown by less than <see cref="GrowthBytesMin"/> in this time counts as stalled.
    /// </summary>
    public static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(2);

    /// <summary>Single bytes do not count as growth; otherwise they could keep a hundred megabytes occupied.</summary>
    public const int GrowthBytesMin = 64 * 1024;

    /// <summary>The memory of all connections that are logging in, which have a pool of their own.</summary>
    public const long LoginBytesMax = 32 << 20;

    /// <summary>Replaced as a whole, because listeners are opened while others are in use.</summary>
    private volatile Acceptor[] _acceptors = [];

    /// <summary>Adds a listener. Called before it accepts connections, by one thread at a time.</summary>
    public void Watch(Acceptor acceptor) => _acceptors = [.. _acceptors, acceptor];

    /// <summary>
    /// Memory for bytes that have been received already. If there is none, the connection has to be closed.
    /// </summary>
    public bool TryRent(int bytes, out BufferLease lease) => buffers.TryRent(bytes, "partial request", out lease);

    /// <summary>
    /// Memory for more of a large request. False if the connection must wait; one eighth is reserved for
    /// <see cref="TryRent"/>.
    /// </summary>
    public bool TryRentMore(int bytes, out BufferLease lease)
    {
        long limit = buffers.Options.LimitBytes;
        lease = default;
        return buffers.RentedBytes + bytes <= limit - (limit / 8) && TryRent(bytes, out lease);
    }

    /// <summary>Memory for bytes that are only announced. False unless three quarters stay free.</summary>
    public bool TryRentAhead(int bytes, out BufferLease lease)
    {
        lease = default;
        return buffers.RentedBytes + bytes <= buffers.Options.LimitBytes / 4 && TryRent(bytes, out lease);
    }

    /// <summary>Closes the connection that has stalled the longest, if there is one.</summary>
    public void MakeRoom(MonotonicTime now)
    {
        Connection? longest = null;
        foreach (Acceptor acceptor in _acceptors)
        {
            longest = acceptor.LongestStalled(longest, now);
        }

        longest?.Reactor.Post(new CloseItem(longest, onlyIfStalled: true));
    }
}
