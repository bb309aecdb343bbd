using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>The requests that a simulated server answers by itself, and the watches of one connection.</summary>
internal sealed class EnsembleReads
{
    private readonly HashSet<string> _dataWatches = [];
    private readonly HashSet<string> _childWatches = [];

    public static bool Handles(OpCode code) =>
        code is OpCode.Exists or OpCode.GetData or OpCode.GetChildren2 or OpCode.GetAcl or OpCode.SetWatches;

    public static void WriteStat(JuteWriter body, ZnodeStat stat) => body
        .Int64(stat.Czxid).Int64(stat.Mzxid).Int64(stat.Ctime).Int64(stat.Mtime)
        .Int32(stat.Version).Int32(stat.Cversion).Int32(stat.Aversion)
        .Int64(stat.EphemeralOwner).Int32(stat.DataLength).Int32(stat.ChildCount).Int64(stat.Pzxid);

    /// <summary>True if the change is watched. The watch ends.</summary>
    public bool Fires(WatchEvent change) => change.Type switch
    {
        WatchEventType.ChildrenChanged => _childWatches.Remove(change.Path),
        WatchEventType.Deleted => _childWatches.Remove(change.Path) | _dataWatches.Remove(change.Path),
        _ => _dataWatches.Remove(change.Path),
    };

    public ZooKeeperError Answer(
        OpCode code, JuteReader request, EnsembleCommit state, JuteWriter body, Action<WatchEvent> notify)
    {
        if (code == OpCode.SetWatches)
        {
            SetWatches(request, state, notify);
            return ZooKeeperError.Ok;
        }

        string path = request.Text();
        StoredZnode? node = state.Tree.GetValueOrDefault(path);
        if (code != OpCode.GetAcl && request.Bool() && (node is not null || code == OpCode.Exists))
        {
            (code == OpCode.GetChildren2 ? _childWatches : _dataWatches).Add(path);
        }

        if (node is null)
        {
            return ZooKeeperError.NoNode;
        }

        if (code is OpCode.GetData or OpCode.GetChildren2
            && !node.Acl.Any(static entry => entry.Permissions.HasFlag(ZnodePermissions.Read)))
        {
            return ZooKeeperError.NoAuth;
        }

        WriteStat(
            code switch
            {
                OpCode.GetData => body.Bytes(node.Data),
                OpCode.GetChildren2 => body.Texts([.. node.Children.Reverse()]),
                OpCode.GetAcl => body.Acl(node.Acl),
                _ => body,
            },
            node.Stat);
        return ZooKeeperError.Ok;
    }

    private void SetWatches(JuteReader request, EnsembleCommit state, Action<WatchEvent> notify)
    {
        long seen = request.Int64();
        foreach (WatchKind kind in new[] { WatchKind.Data, WatchKind.Creation, WatchKind.Children })
        {
            foreach (string path in request.Texts())
            {
                WatchEventType? missed = (kind, state.Tree.GetValueOrDefault(path)?.Stat) switch
                {
                    (WatchKind.Creation, var stat) => stat is null ? null : WatchEventType.Created,
                    (_, null) => WatchEventType.Deleted,
                    (WatchKind.Data, { } stat) when stat.Mzxid > seen => WatchEventType.DataChanged,
                    (WatchKind.Children, { } stat) when stat.Pzxid > seen => WatchEventType.ChildrenChanged,
                    _ => null,
                };
                if (missed is { } type)
                {
                    notify(new WatchEvent(type, path));
                }
                else
                {
                    (kind == WatchKind.Children ? _childWatches : _dataWatches).Add(path);
                }
            }
        }
    }
}
