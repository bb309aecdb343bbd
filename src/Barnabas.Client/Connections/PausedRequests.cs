using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The requests of a connection that cannot be written yet: the broker throttles the client (KIP-219), or the SASL
/// session must be renewed first (KIP-368). They keep their order. A pure core, guarded by the connection's lock.
/// </summary>
internal sealed class PausedRequests
{
    private readonly List<(PendingRequest Request, OutboundFrame Frame)> _requests = [];

    /// <summary>The broker reads no request before this time.</summary>
    public MonotonicTime ThrottledUntil { get; private set; }

    /// <summary>From this time on, the next request is preceded by a new authentication.</summary>
    public MonotonicTime ReauthenticateAt { get; private set; } = MonotonicTime.Never;

    public int Count => _requests.Count;

    /// <summary>True if a new request has to wait.</summary>
    public bool MustWait(MonotonicTime now) => Count > 0 || now < ThrottledUntil || now >= ReauthenticateAt;

    public void Add(PendingRequest request, OutboundFrame frame) => _requests.Add((request, frame));

    public List<(PendingRequest Request, OutboundFrame Frame)> TakeAll()
    {
        List<(PendingRequest, OutboundFrame)> all = [.. _requests];
        _requests.Clear();
        return all;
    }

    public void Throttle(MonotonicTime until) => ThrottledUntil = until > ThrottledUntil ? until : ThrottledUntil;

    /// <summary>
    /// Call after an authentication. As in the Java client, the next one is due after 85 to 95 % of the session's
    /// lifetime, so that clients do not all authenticate at the same moment.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="lifetime">The lifetime of the session; null for no limit.</param>
    /// <param name="random">A random number.</param>
    public void Authenticated(MonotonicTime now, TimeSpan? lifetime, ulong random) => ReauthenticateAt =
        lifetime is { } time ? now + (time * (0.85 + (0.1 * (random >> 11) / (1UL << 53)))) : MonotonicTime.Never;
}
