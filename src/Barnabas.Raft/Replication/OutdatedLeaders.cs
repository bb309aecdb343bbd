using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// Notices a node that goes on leading an epoch before that of this replica's records. A majority has left that epoch,
/// so its leader resigns within seconds, unless that majority has lost its disks since.
/// </summary>
internal sealed class OutdatedLeaders(QuorumOptions options, IQuorumLog log)
{
    private (BrokerId Leader, int Epoch) _seen = (BrokerId.None, -1);
    private MonotonicTime _first;
    private MonotonicTime _last;

    /// <summary>Takes any response; returns the contradiction once it is certain, otherwise null.</summary>
    public string? Note(BrokerId from, QuorumReply reply, MonotonicTime now)
    {
        int known = Math.Max(log.End.Epoch, log.Applied.Epoch);
        if (reply.Error != ErrorCode.UnknownLeaderEpoch || reply.Leader != from || reply.Epoch >= known)
        {
            return null;
        }

        // After a gap it may be a process that was paused, and is about to resign.
        if (_seen != (from, reply.Epoch) || now - _last > (options.FetchTimeout * 2) + (options.RetryBackoff * 64))
        {
            (_seen, _first) = ((from, reply.Epoch), now);
        }

        _last = now;
        return now - _first > (options.FetchTimeout * 4) + (options.ElectionTimeout * 2)
            ? $"node {from} stays the leader of epoch {reply.Epoch}, but this node has records of epoch {known}"
            : null;
    }
}
