using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>Asks the other voters and the bootstrap servers for the leader, one after another.</summary>
internal sealed class LeaderSearch(QuorumOptions options, OpenRequests open)
{
    private const int FirstBootstrapServer = -2;

    private int _attempts;
    private BrokerId _last = BrokerId.None;

    /// <summary>Allows the next request although the last one is outstanding.</summary>
    public void StopWaiting() => _last = BrokerId.None;

    /// <summary>The next node to ask; null if a request is outstanding or all were asked recently.</summary>
    /// <param name="except">The last known leader, which is asked anyway.</param>
    /// <param name="next">When to call this again.</param>
    public BrokerId? Next(VoterSet voters, BrokerId except, MonotonicTime now, out MonotonicTime next)
    {
        next = MonotonicTime.Never;
        // The leader itself may have been the last one that was asked, and it may be silent now.
        if (_last != BrokerId.None && _last != except && open.IsOpen(_last) && open.NextTo(_last) > now)
        {
            next = open.NextTo(_last);
            return null;
        }

        List<BrokerId> peers =
        [
            .. voters.Voters.Select(static voter => voter.Key.Id).Where(id => id != options.Self.Id && id != except),
            .. Enumerable.Range(0, options.BootstrapServers).Select(static i => new BrokerId(FirstBootstrapServer - i)),
        ];
        for (int i = 0; i < peers.Count; i++)
        {
            BrokerId peer = peers[(_attempts + i) % peers.Count];
            MonotonicTime due = open.NextTo(peer);
            if (due <= now)
            {
                _attempts = (_attempts + i + 1) % peers.Count;
                _last = peer;
                next = now + options.RequestTimeout;
                return peer;
            }

            next = due < next ? due : next;
        }

        return null;
    }
}
