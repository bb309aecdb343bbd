using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>The progress of one follower, from its fetches.</summary>
internal sealed class FollowerProgress
{
    private Offset _endAtLastFetch = Offset.None;
    private MonotonicTime _lastFetch;

    /// <summary>A new leader only knows which followers are in sync; their time to catch up starts now.</summary>
    public FollowerProgress(BrokerId id, bool isInSync, MonotonicTime now)
    {
        Id = id;
        LastCaughtUp = isInSync ? now : null;
    }

    public BrokerId Id { get; }

    /// <summary>The broker epoch of its last fetch; null before the first one.</summary>
    public long? BrokerEpoch { get; private set; }

    /// <summary>None until it has fetched from this leader.</summary>
    public Offset LogEndOffset { get; private set; } = Offset.None;

    public Offset LogStartOffset { get; private set; } = Offset.None;

    /// <summary>The last time at which it had all records of the leader; null if never.</summary>
    public MonotonicTime? LastCaughtUp { get; private set; }

    /// <summary>False if the fetch comes from an earlier process of this broker.</summary>
    public bool TryAdvance(in FollowerFetch fetch, Offset leaderEnd, BrokerStandings brokers)
    {
        // In a migration a broker changes between its epoch in ZooKeeper and the one in the quorum.
        if (fetch.BrokerEpoch != BrokerStandings.UnknownEpoch
            && fetch.BrokerEpoch < BrokerEpoch
            && !(brokers.EpochsMayFall && brokers.MayBeInSync(Id, fetch.BrokerEpoch)))
        {
            return false;
        }

        if (fetch.BrokerEpoch == BrokerEpoch
            && fetch.BrokerEpoch != BrokerStandings.UnknownEpoch
            && fetch.FetchOffset < LogEndOffset)
        {
            // The fetches arrived out of order. A log never becomes shorter while it follows the same leader, because
            // it is truncated before its offsets count here.
            return true;
        }

        // Under steady load a follower never reaches the current end. So it also counts as caught up if it has reached
        // the end that the log had at its previous fetch.
        if (fetch.FetchOffset >= leaderEnd)
        {
            LastCaughtUp = fetch.At;
        }
        else if (_endAtLastFetch != Offset.None && fetch.FetchOffset >= _endAtLastFetch)
        {
            LastCaughtUp = _lastFetch;
        }

        BrokerEpoch = fetch.BrokerEpoch;
        LogEndOffset = fetch.FetchOffset;
        LogStartOffset = fetch.LogStartOffset;
        _endAtLastFetch = leaderEnd;
        _lastFetch = fetch.At;
        return true;
    }

    public bool IsCaughtUp(Offset leaderEnd, MonotonicTime now, TimeSpan lagMax) =>
        LogEndOffset == leaderEnd || (LastCaughtUp is { } moment && now - moment <= lagMax);
}
