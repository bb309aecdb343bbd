using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// The heartbeat sessions of all brokers. They use only the monotonic clock, so a jump of the wall clock fences no
/// broker (I-48).
/// </summary>
/// <remarks>
/// A session contains only what the broker reported, never decisions, so nothing has to be undone if a decision
/// could not be appended. It is valid for one registration (broker epoch) only.
/// </remarks>
internal sealed class BrokerSessions(TimeSpan timeout)
{
    private readonly SortedDictionary<BrokerId, BrokerSession> _sessions = [];

    public BrokerLosses Losses { get; } = new();

    public void Clear()
    {
        _sessions.Clear();
        Losses.Clear();
    }

    /// <summary>Starts a session for a registration, replacing one of an earlier registration.</summary>
    public BrokerSession Open(BrokerId broker, long epoch)
    {
        if (_sessions.TryGetValue(broker, out BrokerSession? session) && session.BrokerEpoch == epoch)
        {
            return session;
        }

        session = new BrokerSession { BrokerEpoch = epoch };
        _sessions[broker] = session;
        return session;
    }

    /// <summary>The session of a registration; null if there is none.</summary>
    public BrokerSession? Find(BrokerId broker, long epoch) =>
        _sessions.TryGetValue(broker, out BrokerSession? session) && session.BrokerEpoch == epoch ? session : null;

    /// <summary>True if there was a heartbeat for this registration within the timeout.</summary>
    public bool IsValid(BrokerId broker, long epoch, MonotonicTime now) =>
        _sessions.TryGetValue(broker, out BrokerSession? session)
        && session.BrokerEpoch == epoch
        && session.LastContact is { } contact
        && now - contact < timeout;

    /// <summary>Extends all sessions by a time in which no heartbeats could be processed.</summary>
    public void Excuse(TimeSpan deafness)
    {
        foreach (BrokerSession session in _sessions.Values)
        {
            session.LastContact += deafness;
        }
    }

    /// <summary>The first unfenced broker whose session has expired; brokers are fenced one per step.</summary>
    public BrokerRegistration? FindExpired(MetadataImage image, MonotonicTime now)
    {
        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            if (!broker.Fenced && !IsValid(broker.Id, broker.Epoch, now))
            {
                return broker;
            }
        }

        return null;
    }

    /// <summary>When the next session of an unfenced broker expires.</summary>
    public MonotonicTime NextExpiry(MetadataImage image)
    {
        MonotonicTime next = MonotonicTime.Never;
        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            if (!broker.Fenced
                && _sessions.TryGetValue(broker.Id, out BrokerSession? session)
                && session.BrokerEpoch == broker.Epoch
                && session.LastContact is { } contact
                && contact + timeout < next)
            {
                next = contact + timeout;
            }
        }

        return next;
    }

    /// <summary>
    /// The lowest metadata offset that any active broker has reported; except those that have made no progress for half
    /// the timeout, for example because their disks are full.
    /// </summary>
    public long LowestActiveOffset(MetadataImage image, MonotonicTime now)
    {
        long lowest = long.MaxValue;
        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            if (broker.IsActive
                && _sessions.TryGetValue(broker.Id, out BrokerSession? session)
                && session.BrokerEpoch == broker.Epoch
                && !(now - session.StalledSince >= timeout / 2))
            {
                lowest = Math.Min(lowest, session.MetadataOffset);
            }
        }

        return lowest;
    }
}
