using System.Collections.Immutable;
using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>ZooKeeper's rules for writes, applied to a copy of the tree.</summary>
internal sealed class EnsembleTransaction(
    ImmutableDictionary<string, StoredZnode> tree, long zxid, long session, long timeMs)
{
    public ImmutableDictionary<string, StoredZnode> Tree { get; private set; } = tree;

    public List<WatchEvent> Changes { get; } = [];

    public static string ParentOf(string path) => path[..Math.Max(1, path.LastIndexOf('/'))];

    public ZooKeeperResult Apply(ZnodeOperation operation, IReadOnlyList<ZnodeAcl> acl)
    {
        if (operation.Kind == ZnodeOperationKind.Create)
        {
            return Create(operation, acl);
        }

        string path = operation.Path;
        if (!Tree.TryGetValue(path, out StoredZnode? node))
        {
            return new(ZooKeeperError.NoNode, path);
        }

        if (operation.Version != ZnodeStat.AnyVersion && operation.Version != node.Stat.Version)
        {
            return new(ZooKeeperError.BadVersion, path);
        }

        return operation.Kind switch
        {
            ZnodeOperationKind.Delete => Delete(path, node),
            ZnodeOperationKind.SetData => SetData(path, node, operation.Data),
            _ => new(ZooKeeperError.Ok, path),
        };
    }

    public ZooKeeperResult SetAcl(string path, IReadOnlyList<ZnodeAcl> acl) =>
        Tree.TryGetValue(path, out StoredZnode? node)
            ? Put(path, node with { Acl = acl, Stat = node.Stat with { Aversion = node.Stat.Aversion + 1 } })
            : new(ZooKeeperError.NoNode, path);

    private ZooKeeperResult Create(ZnodeOperation operation, IReadOnlyList<ZnodeAcl> acl)
    {
        if (!Tree.TryGetValue(ParentOf(operation.Path), out StoredZnode? parent))
        {
            return new(ZooKeeperError.NoNode, operation.Path);
        }

        string path = operation.Mode is ZnodeMode.PersistentSequential or ZnodeMode.EphemeralSequential
            ? $"{operation.Path}{parent.Created:D10}"
            : operation.Path;
        if (Tree.ContainsKey(path) || parent.Stat.EphemeralOwner != 0)
        {
            return new(
                Tree.ContainsKey(path) ? ZooKeeperError.NodeExists : ZooKeeperError.NoChildrenForEphemerals, path);
        }

        long owner = operation.Mode is ZnodeMode.Ephemeral or ZnodeMode.EphemeralSequential ? session : 0;
        ZnodeStat stat = new(zxid, zxid, timeMs, timeMs, 0, 0, 0, owner, operation.Data?.Length ?? 0, 0, zxid);
        Changes.Add(new WatchEvent(WatchEventType.Created, path));
        SetChildren(path, parent with { Created = parent.Created + 1, Children = parent.Children.Add(NameOf(path)) });
        return Put(path, new StoredZnode(operation.Data, stat, acl));
    }

    private ZooKeeperResult Delete(string path, StoredZnode node)
    {
        if (path == "/" || !node.Children.IsEmpty)
        {
            return new(path == "/" ? ZooKeeperError.BadArguments : ZooKeeperError.NotEmpty, path);
        }

        StoredZnode parent = Tree[ParentOf(path)];
        Tree = Tree.Remove(path);
        Changes.Add(new WatchEvent(WatchEventType.Deleted, path));
        SetChildren(path, parent with { Children = parent.Children.Remove(NameOf(path)) });
        return new(ZooKeeperError.Ok, path);
    }

    private ZooKeeperResult SetData(string path, StoredZnode node, byte[]? data)
    {
        Changes.Add(new WatchEvent(WatchEventType.DataChanged, path));
        return Put(path, node with
        {
            Data = data,
            Stat = node.Stat with { Mzxid = zxid, Version = node.Stat.Version + 1, DataLength = data?.Length ?? 0 },
        });
    }

    private void SetChildren(string child, StoredZnode parent)
    {
        Changes.Add(new WatchEvent(WatchEventType.ChildrenChanged, ParentOf(child)));
        ZnodeStat stat = parent.Stat;
        Put(ParentOf(child), parent with
        {
            Stat = stat with { Pzxid = zxid, Cversion = stat.Cversion + 1, ChildCount = parent.Children.Count },
        });
    }

    private ZooKeeperResult Put(string path, StoredZnode node)
    {
        Tree = Tree.SetItem(path, node);
        return new(ZooKeeperError.Ok, path) { Stat = node.Stat };
    }

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];
}
