using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// The share sessions of a broker, one for each member. A session ends with its final request, with its connection, or
/// when the member opens another one; as in Apache Kafka, none is evicted to make room. From any thread.
/// </summary>
/// <param name="sessionsMax"><c>group.share.max.share.sessions</c>.</param>
internal sealed class ShareSessions(LeaderSharePartitions leaders, ShareCounters counters, int sessionsMax)
{
    /// <summary>A fetch looks at all partitions of its session in one turn of a reactor.</summary>
    public const int PartitionsOfSessionMax = 16_384;

    /// <summary>In all sessions together.</summary>
    public const int PartitionsMax = 1_000_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Group, string Member), ShareSession> _sessions = [];
    private readonly Dictionary<Connection, List<ShareSession>> _byConnection = [];
    private int _partitions;

    public int Count => _sessions.Count;

    public int PartitionCount => _partitions;

    /// <summary>Must precede <see cref="Open"/> for a connection, on its reactor.</summary>
    public void Watch(Connection connection)
    {
        lock (_lock)
        {
            if (connection.IsClosed || !_byConnection.TryAdd(connection, []))
            {
                return;
            }
        }

        connection.WhenClosed += () => OnDisconnected(connection);
    }

    /// <summary>Opens a session in place of the member's earlier one. The member keeps the records it holds.</summary>
    public ErrorCode Open(
        string group, string member, Connection connection, List<TopicIdPartition> added, out ShareSession? session)
    {
        List<LeaderSharePartition> left = [];
        ErrorCode error = ErrorCode.ShareSessionLimitReached;
        session = new ShareSession(group, member, connection);
        lock (_lock)
        {
            if (_sessions.TryGetValue((group, member), out ShareSession? earlier))
            {
                Remove(earlier, left);
            }

            if (_sessions.Count < sessionsMax
                && _byConnection.TryGetValue(connection, out List<ShareSession>? ofConnection)
                && TryUpdate(session, added, [], left))
            {
                _sessions.Add((group, member), session);
                ofConnection.Add(session);
                error = ErrorCode.None;
            }
        }

        Leave(left, member: null);
        session = error == ErrorCode.None ? session : null;
        return error;
    }

    /// <summary>Finds the session of a request whose epoch is not the initial one, and advances its epoch.</summary>
    public ErrorCode Continue(string group, string member, int epoch, out ShareSession? session)
    {
        lock (_lock)
        {
            if (!_sessions.TryGetValue((group, member), out session))
            {
                return ErrorCode.ShareSessionNotFound;
            }

            if (epoch == session.Epoch)
            {
                session.Epoch = epoch == int.MaxValue ? 1 : epoch + 1;
            }
            else if (epoch != ShareSession.FinalEpoch)
            {
                session = null;
                return ErrorCode.InvalidShareSessionEpoch;
            }

            return ErrorCode.None;
        }
    }

    /// <summary>Adds and removes partitions. If they are too many, the session is closed.</summary>
    public ErrorCode Update(ShareSession session, List<TopicIdPartition> added, List<TopicIdPartition> forgotten)
    {
        if (forgotten.Count == 0 && ContainsAll(session.Partitions, added))
        {
            return ErrorCode.None;
        }

        List<LeaderSharePartition> left = [];
        bool fits;
        lock (_lock)
        {
            fits = session.IsClosed || TryUpdate(session, added, forgotten, left);
        }

        Leave(left, member: null);
        if (!fits)
        {
            Close(session);
        }

        return fits ? ErrorCode.None : ErrorCode.ShareSessionLimitReached;
    }

    /// <summary>The share partition to fetch from; null if this broker is not the leader.</summary>
    public LeaderSharePartition? Attach(
        ShareSession session, SessionPartition entry, Partition partition, IMailbox mailbox)
    {
        lock (_lock)
        {
            // One that was closed does not count its users any more.
            if (!entry.IsRemoved && entry.Leader is not { Error: ErrorCode.None })
            {
                entry.Leader = leaders.Use(session.GroupId, partition, mailbox);
            }

            return entry.Leader;
        }
    }

    /// <summary>Ends a session, and releases what its member holds of its partitions.</summary>
    public void Close(ShareSession session)
    {
        List<LeaderSharePartition> left = [];
        lock (_lock)
        {
            Remove(session, left);
        }

        Leave(left, session.MemberId);
    }

    private static void Leave(List<LeaderSharePartition> left, string? member) =>
        left.ForEach(leader => leader.RemoveUser(member));

    private static bool ContainsAll(SessionPartition[] sorted, List<TopicIdPartition> ids)
    {
        foreach (TopicIdPartition id in ids)
        {
            if (sorted.AsSpan().BinarySearch(new Sought(id)) < 0)
            {
                return false;
            }
        }

        return true;
    }

    private static void Drop(SessionPartition entry, List<LeaderSharePartition> left)
    {
        if (entry.Leader is { } leader)
        {
            left.Add(leader);
        }

        (entry.Leader, entry.IsRemoved) = (null, true);
    }

    private bool TryUpdate(
        ShareSession session,
        List<TopicIdPartition> added,
        List<TopicIdPartition> forgotten,
        List<LeaderSharePartition> left)
    {
        if (added.Count > PartitionsOfSessionMax || forgotten.Count > PartitionsOfSessionMax)
        {
            return false;
        }

        Dictionary<TopicIdPartition, SessionPartition> next = session.Partitions.ToDictionary(static entry => entry.Id);
        added.ForEach(id => next.TryAdd(id, new SessionPartition(id)));
        forgotten.ForEach(id => next.Remove(id));
        int total = _partitions - session.Partitions.Length + next.Count;
        if (next.Count > PartitionsOfSessionMax || total > PartitionsMax)
        {
            return false;
        }

        foreach (SessionPartition entry in session.Partitions.Where(entry => !next.ContainsKey(entry.Id)))
        {
            Drop(entry, left);
        }

        _partitions = total;
        session.Partitions = [.. next.Values.OrderBy(static entry => entry.Id)];
        return true;
    }

    private void Remove(ShareSession session, List<LeaderSharePartition> left)
    {
        if (session.IsClosed)
        {
            return;
        }

        session.IsClosed = true;
        _sessions.Remove((session.GroupId, session.MemberId));
        _byConnection.GetValueOrDefault(session.Connection)?.Remove(session);
        _partitions -= session.Partitions.Length;
        Array.ForEach(session.Partitions, entry => Drop(entry, left));
    }

    private void OnDisconnected(Connection connection)
    {
        List<ShareSession>? ended;
        lock (_lock)
        {
            _byConnection.Remove(connection, out ended);
        }

        counters.Add(ShareCount.Evictions, ended!.Count);
        ended.ForEach(Close);
    }

    private readonly struct Sought(TopicIdPartition id) : IComparable<SessionPartition>
    {
        public int CompareTo(SessionPartition? other) => id.CompareTo(other!.Id);
    }
}
