namespace Barnabas.ZooKeeper;

/// <summary>The watches of a session that have not fired. On the reactor.</summary>
internal sealed class WatchTable
{
    private readonly Dictionary<(WatchKind Kind, string Path), List<Watcher>> _watchers = [];

    /// <summary>What must be watched again on a new connection.</summary>
    public IEnumerable<(WatchKind Kind, string Path)> Watched =>
        _watchers.Keys.OrderBy(static key => key.Kind).ThenBy(static key => key.Path, StringComparer.Ordinal);

    /// <summary>Registers the watch of a call, if the server has set it.</summary>
    public void Register(ZooKeeperCall call, ZooKeeperError error)
    {
        WatchKind? kind = (call.Request.Code, error) switch
        {
            (OpCode.GetChildren2, ZooKeeperError.Ok) => WatchKind.Children,
            (_, ZooKeeperError.Ok) => WatchKind.Data,
            (OpCode.Exists, ZooKeeperError.NoNode) => WatchKind.Creation,
            _ => null,
        };
        if (call.Watch is null || kind is null || call.Caller.IsGone)
        {
            return;
        }

        if (!_watchers.TryGetValue((kind.Value, call.Request.Path), out List<Watcher>? watchers))
        {
            _watchers[(kind.Value, call.Request.Path)] = watchers = [];
        }

        Watcher watcher = new(call.Caller, call.Watch);
        if (!watchers.Contains(watcher))
        {
            watchers.Add(watcher);
        }
    }

    public void Fire(WatchEvent change)
    {
        WatchKind[] kinds = change.Type switch
        {
            WatchEventType.Created or WatchEventType.DataChanged => [WatchKind.Data, WatchKind.Creation],
            WatchEventType.ChildrenChanged => [WatchKind.Children],
            WatchEventType.Deleted => [WatchKind.Data, WatchKind.Creation, WatchKind.Children],
            _ => [],
        };
        foreach (Watcher watcher in kinds
            .SelectMany(kind => _watchers.Remove((kind, change.Path), out List<Watcher>? found) ? found : [])
            .Distinct())
        {
            watcher.Caller.Post(watcher.Watch, change);
        }
    }

    public void Remove(Caller caller)
    {
        foreach (((WatchKind, string) key, List<Watcher> watchers) in _watchers)
        {
            watchers.RemoveAll(watcher => watcher.Caller == caller);
            if (watchers.Count == 0)
            {
                _watchers.Remove(key);
            }
        }
    }

    public void Clear() => _watchers.Clear();

    private readonly record struct Watcher(Caller Caller, Action<WatchEvent> Watch);
}
