using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// The outstanding requests, at most one for each peer, and when the next one may be sent: immediately after a
/// response, and with increasing backoff after failures.
/// </summary>
internal sealed class OpenRequests(QuorumOptions options)
{
    private const int FailuresMax = 6;

    private readonly SortedDictionary<BrokerId, Peer> _peers = [];
    private long _lastNumber;

    /// <summary>When the next request may be sent to the peer; may be in the past.</summary>
    public MonotonicTime NextTo(BrokerId peer)
    {
        if (!_peers.TryGetValue(peer, out Peer known))
        {
            return default;
        }

        return known.Number != 0 ? known.SentAt + options.RequestTimeout : known.NotBefore;
    }

    public bool IsOpen(BrokerId peer) => _peers.TryGetValue(peer, out Peer known) && known.Number != 0;

    /// <summary>When the outstanding request was sent.</summary>
    public MonotonicTime SentAt(BrokerId peer) => _peers.GetValueOrDefault(peer).SentAt;

    /// <summary>True if the last request to the peer has failed.</summary>
    public bool IsFailing(BrokerId peer) => _peers.TryGetValue(peer, out Peer known) && known.Failures > 0;

    /// <summary>Returns the number of a new request.</summary>
    public long Open(BrokerId peer, MonotonicTime now)
    {
        _peers.TryGetValue(peer, out Peer known);
        // The previous request had no response, so it has failed.
        int failures = known.Number != 0 ? Math.Min(known.Failures + 1, FailuresMax) : known.Failures;
        _peers[peer] = new Peer(++_lastNumber, now, default, failures);
        return _lastNumber;
    }

    /// <summary>False if the response is not expected any more.</summary>
    /// <param name="pause">The minimum time until the next request.</param>
    public bool TryClose(BrokerId peer, long number, MonotonicTime now, TimeSpan pause = default)
    {
        if (!_peers.TryGetValue(peer, out Peer known) || known.Number != number)
        {
            return false;
        }

        _peers[peer] = new Peer(0, default, now + pause, Failures: 0);
        return true;
    }

    /// <summary>False if the response is not expected any more.</summary>
    public bool TryFail(BrokerId peer, long number, MonotonicTime now)
    {
        if (!_peers.TryGetValue(peer, out Peer known) || known.Number != number)
        {
            return false;
        }

        // Doubled after each failure, up to 64 times the first backoff.
        TimeSpan pause = options.RetryBackoff * (1 << known.Failures);
        _peers[peer] = new Peer(0, default, now + pause, Math.Min(known.Failures + 1, FailuresMax));
        return true;
    }

    /// <summary>The peer counts as failing until it responds.</summary>
    public void Suspect(BrokerId peer)
    {
        if (_peers.TryGetValue(peer, out Peer known) && known.Failures == 0)
        {
            _peers[peer] = known with { Failures = 1 };
        }
    }

    /// <summary>Ignores the outstanding response, and allows a new request immediately.</summary>
    public void Forget(BrokerId peer) => _peers.Remove(peer);

    /// <summary>The role has changed, so previous requests are obsolete.</summary>
    public void ForgetAll() => _peers.Clear();

    /// <param name="Number">0 if no request is outstanding.</param>
    private readonly record struct Peer(long Number, MonotonicTime SentAt, MonotonicTime NotBefore, int Failures);
}
