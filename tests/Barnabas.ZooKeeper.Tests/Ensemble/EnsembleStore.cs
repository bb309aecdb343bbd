using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>
/// What the leader of the simulated ensemble knows: the tree and the sessions. Tests read and write it directly, as
/// another client would; paths include the chroot. Thread-safe.
/// </summary>
internal sealed class EnsembleStore
{
    private static readonly ImmutableDictionary<string, StoredZnode> Empty =
        ImmutableDictionary<string, StoredZnode>.Empty.Add("/", new StoredZnode(null, default, ZnodeAcl.Open));

    private readonly SortedDictionary<long, Session> _sessions = [];
    private long _lastSession = 0x100_0000_0000_0000;

    /// <summary>Raised with the transaction before and the new one.</summary>
    public event Action<EnsembleCommit, EnsembleCommit>? Committed;

    /// <summary>Raised when the history was replaced, so that servers must start over.</summary>
    public event Action? Replaced;

    /// <summary>Watches end without an event, as for a client that may not read their znodes.</summary>
    public bool DropsEvents { get; set; }

    /// <summary>Held by servers while they run.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Gives znodes the time of their creation.</summary>
    public TimeProvider? Time { get; set; }

    public EnsembleCommit Last { get; private set; } = new(0, Empty);

    /// <summary>Asked for each write. If it returns true, the connection closes instead.</summary>
    public Func<IReadOnlyList<ZnodeOperation>, bool>? LoseRequest { get; set; }

    /// <summary>Asked for each write. If it returns true, the write is executed and the connection closes.</summary>
    public Func<IReadOnlyList<ZnodeOperation>, bool>? LoseReply { get; set; }

    public IEnumerable<string> Paths => Last.Tree.Keys.Order(StringComparer.Ordinal);

    public IReadOnlyList<long> Sessions => Locked(() => _sessions.Keys.ToList());

    public StoredZnode? Get(string path) => Last.Tree.GetValueOrDefault(path);

    public IReadOnlyList<string> Children(string path) => [.. Get(path)?.Children ?? []];

    /// <summary>All znodes, as a tool would read them.</summary>
    public ZnodeTree ToTree()
    {
        ZnodeTree tree = new();
        foreach (string path in Paths)
        {
            (byte[]? data, ZnodeStat stat, _) = Get(path)!;
            tree.Put(new Znode(path, data, stat.Version, stat.Czxid, stat.EphemeralOwner, stat.Mzxid));
        }

        return tree;
    }

    public void Put(string path, string? text) =>
        Put(path, text is null ? null : Encoding.UTF8.GetBytes(text), default);

    /// <summary>Sets a znode, or creates it with its parents.</summary>
    public void Put(string path, byte[]? data, ZnodeMode mode) => Locked(() => Write(0,
    [
        .. ZnodePath.Prefixes(path).SkipLast(1).Where(parent => Get(parent) is null)
            .Select(parent => ZnodeOperation.Create(parent, null)),
        Get(path) is null ? ZnodeOperation.Create(path, data, mode) : ZnodeOperation.SetData(path, data, -1),
    ]));

    /// <summary>Deletes a znode with all below it.</summary>
    public void Delete(string path) => Locked(() => Write(0,
    [
        .. Paths.Where(text => text == path || text.StartsWith(path + "/", StringComparison.Ordinal)).Reverse()
            .Select(text => ZnodeOperation.Delete(text, -1)),
    ]));

    /// <summary>Ends a session at once, which real ZooKeeper does only after its timeout or on request.</summary>
    public void Expire(long session)
    {
        lock (Gate)
        {
            if (_sessions.Remove(session))
            {
                EnsembleTransaction transaction = Begin(session);
                List<ZnodeOperation> deletes =
                [
                    .. Last.Tree.Where(node => node.Value.Stat.EphemeralOwner == session).Select(node => node.Key)
                        .Order(StringComparer.Ordinal).Select(path => ZnodeOperation.Delete(path, -1)),
                ];
                deletes.ForEach(delete => transaction.Apply(delete, []));
                Commit(session, transaction, deletes, endsSession: true);
            }
        }
    }

    public void ExpireOwnerOf(string path) => Expire(Get(path)?.Stat.EphemeralOwner ?? 0);

    /// <summary>All servers start again with empty disks.</summary>
    public void LoseData() => Restore(new EnsembleBackup(0, Empty, []));

    public EnsembleBackup Backup() => Locked(() => new EnsembleBackup(
        Last.Zxid, Last.Tree, [.. _sessions.Select(session => (session.Key, session.Value.Timeout))]));

    /// <summary>All servers start again from a backup.</summary>
    public void Restore(EnsembleBackup backup)
    {
        lock (Gate)
        {
            Last = new EnsembleCommit(backup.Zxid, backup.Tree);
            _sessions.Clear();
            backup.Sessions.ForEach(session => _sessions[session.Id] = new Session(session.Timeout));
            Replaced?.Invoke();
        }
    }

    /// <summary>Runs operations as one transaction. The results end with the first that failed.</summary>
    public List<ZooKeeperResult> Write(
        long session, IReadOnlyList<ZnodeOperation> operations, IReadOnlyList<IReadOnlyList<ZnodeAcl>>? acls = null)
    {
        EnsembleTransaction transaction = Begin(session);
        List<ZooKeeperResult> results = [];
        foreach (ZnodeOperation operation in operations)
        {
            results.Add(transaction.Apply(operation, acls?[results.Count] ?? ZnodeAcl.Open));
            if (!results[^1].IsOk)
            {
                Commit(session, Begin(session), []);
                return results;
            }
        }

        Commit(session, transaction, operations);
        return results;
    }

    public ZooKeeperResult SetAcl(long session, string path, IReadOnlyList<ZnodeAcl> acl)
    {
        EnsembleTransaction transaction = Begin(session);
        ZooKeeperResult result = transaction.SetAcl(path, acl);
        Commit(session, transaction, []);
        return result;
    }

    public static byte[] PasswordOf(long session)
    {
        byte[] password = new byte[16];
        BinaryPrimitives.WriteInt64BigEndian(password, ~session);
        return password;
    }

    /// <summary>Creates (id 0) or resumes a session for a connection. Returns 0 if it does not exist.</summary>
    public long Open(long id, byte[] password, TimeSpan timeout, object connection)
    {
        if (id == 0)
        {
            _sessions[id = ++_lastSession] = new Session(timeout);
            Commit(id, Begin(id), []);
        }
        else if (!_sessions.ContainsKey(id) || !password.SequenceEqual(PasswordOf(id)))
        {
            return 0;
        }

        _sessions[id].Owner = connection;
        Touch(id);
        return id;
    }

    /// <summary>The error with which the leader refuses a request of a connection; otherwise Ok.</summary>
    public ZooKeeperError Check(long id, object connection) => !_sessions.TryGetValue(id, out Session? session)
        ? ZooKeeperError.SessionExpired
        : session.Owner == connection ? ZooKeeperError.Ok : ZooKeeperError.SessionMoved;

    public void Touch(long id) => _sessions.GetValueOrDefault(id)?.Deadline = null;

    /// <summary>A new leader gives every session its full timeout.</summary>
    public void TouchAll() => _sessions.Keys.ToList().ForEach(Touch);

    public void ExpireSilentSessions(MonotonicTime now)
    {
        foreach ((long id, Session session) in _sessions.ToList())
        {
            session.Deadline ??= now + session.Timeout;
            if (session.Deadline <= now)
            {
                Expire(id);
            }
        }
    }

    private EnsembleTransaction Begin(long session) =>
        new(Last.Tree, Last.Zxid + 1, session, Time?.UnixMilliseconds ?? 0);

    private void Commit(
        long session,
        EnsembleTransaction transaction,
        IReadOnlyList<ZnodeOperation> operations,
        bool endsSession = false)
    {
        EnsembleCommit before = Last;
        Last = before.Next = new EnsembleCommit(before.Zxid + 1, transaction.Tree)
        {
            Session = session,
            EndsSession = endsSession,
            Operations = operations,
            Changes = transaction.Changes,
        };
        Committed?.Invoke(before, Last);
    }

    private T Locked<T>(Func<T> work)
    {
        lock (Gate)
        {
            return work();
        }
    }

    private sealed class Session(TimeSpan timeout)
    {
        public TimeSpan Timeout => timeout;

        /// <summary>Null if it was touched since the last check.</summary>
        public MonotonicTime? Deadline { get; set; }

        public object? Owner { get; set; }
    }
}

internal sealed record EnsembleBackup(
    long Zxid, ImmutableDictionary<string, StoredZnode> Tree, List<(long Id, TimeSpan Timeout)> Sessions);
