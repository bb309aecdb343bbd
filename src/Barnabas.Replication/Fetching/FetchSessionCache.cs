using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// The fetch sessions of a broker, at most <c>max.incremental.fetch.session.cache.slots</c>. From any thread;
/// deterministic for given arguments and entropy.
/// </summary>
/// <remarks>
/// When it is full, a new session replaces one that was not used for two minutes. Otherwise it can replace a less
/// valuable one: a follower's session that of a consumer, and a larger session a smaller one that is older than two
/// minutes. If there is none, the client fetches without a session.
/// </remarks>
public sealed class FetchSessionCache(int slots, IEntropy entropy)
{
    private static readonly TimeSpan EvictableAfter = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, FetchSession> _sessions = [];

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>The number of evicted sessions since the start.</summary>
    public long Evictions { get; private set; }

    /// <summary>
    /// Creates a session of about <paramref name="size"/> partitions; null if there is no room for it.
    /// </summary>
    public FetchSession? TryCreate(int size, bool privileged, bool usesTopicIds, MonotonicTime now)
    {
        FetchSession? evicted = null;
        FetchSession session;
        lock (_lock)
        {
            if (slots <= 0 || (_sessions.Count >= slots && (evicted = Evict(size, privileged, now)) is null))
            {
                return null;
            }

            session = new(NewId(), privileged, usesTopicIds, now);
            _sessions.Add(session.Id, session);
        }

        // Outside the lock, which is also taken under that of a session.
        evicted?.Close();
        return session;
    }

    /// <summary>
    /// Finds the session of an incremental request and advances its epoch. After an error the session is unchanged.
    /// </summary>
    public ErrorCode TryContinue(int id, int epoch, bool usesTopicIds, MonotonicTime now, out FetchSession? session)
    {
        lock (_lock)
        {
            if (!_sessions.TryGetValue(id, out session))
            {
                return ErrorCode.FetchSessionIdNotFound;
            }

            if (session.Epoch != epoch)
            {
                return ErrorCode.InvalidFetchSessionEpoch;
            }

            if (session.UsesTopicIds != usesTopicIds)
            {
                return ErrorCode.FetchSessionTopicIdError;
            }

            session.LastUsedAt = now;
            session.Epoch = FetchSession.NextEpoch(epoch);
            return ErrorCode.None;
        }
    }

    /// <summary>Ends a session, if it exists.</summary>
    public void Remove(int id)
    {
        FetchSession? session;
        lock (_lock)
        {
            _sessions.TryGetValue(id, out session);
            _sessions.Remove(id);
        }

        session?.Close();
    }

    private int NewId()
    {
        while (true)
        {
            int id = (int)(entropy.NextUInt64() & int.MaxValue);
            if (id != 0 && !_sessions.ContainsKey(id))
            {
                return id;
            }
        }
    }

    private FetchSession? Evict(int size, bool privileged, MonotonicTime now)
    {
        // Scans at most `slots` entries, and only when a session is created while the cache is full.
        FetchSession? stalest = null;
        FetchSession? smallest = null;
        foreach (FetchSession session in _sessions.Values)
        {
            if (stalest is null || session.LastUsedAt < stalest.LastUsedAt)
            {
                stalest = session;
            }

            bool evictable = (privileged && !session.IsPrivileged) || now - session.CreatedAt > EvictableAfter;
            if (evictable && (smallest is null || IsLessValuable(session, smallest)))
            {
                smallest = session;
            }
        }

        if (stalest is not null && now - stalest.LastUsedAt > EvictableAfter)
        {
            smallest = stalest;
        }
        else if (smallest is null
            || (smallest.IsPrivileged && !privileged)
            || (smallest.IsPrivileged == privileged && smallest.Count > size))
        {
            return null;
        }

        _sessions.Remove(smallest.Id);
        Evictions++;
        return smallest;
    }

    private static bool IsLessValuable(FetchSession left, FetchSession right) =>
        left.IsPrivileged != right.IsPrivileged ? right.IsPrivileged : left.Count < right.Count;
}
