using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>What is known about the notices that were not followed since all entities were last read.</summary>
internal sealed class MissedNotices
{
    private readonly HashSet<string> _incomplete = new(StringComparer.Ordinal);
    private readonly HashSet<string> _lost = new(StringComparer.Ordinal);
    private readonly HashSet<string> _named = new(StringComparer.Ordinal);

    public bool IsEmpty => _incomplete.Count == 0;

    /// <summary>The folder has notices that are not followed.</summary>
    public void AddIncomplete(string folder) => _incomplete.Add(folder);

    /// <summary>A notice of the folder is gone, and may have named any of its entities.</summary>
    public void AddLost(string folder)
    {
        _incomplete.Add(folder);
        _lost.Add(folder);
    }

    /// <summary>A notice that may be new or imported names the entity.</summary>
    public void AddDoubtful(string entity)
    {
        _incomplete.Add(FolderOf(entity));
        _named.Add(EntityPaths.Canonical(entity));
    }

    public bool IsIncompleteFor(string entity) => _incomplete.Contains(FolderOf(entity));

    public bool IsLostFor(string entity) => _lost.Contains(FolderOf(entity));

    public bool Names(string entity) => _named.Contains(entity);

    public void Clear()
    {
        _incomplete.Clear();
        _lost.Clear();
        _named.Clear();
    }

    private static string FolderOf(string entity) => ZnodePaths.ParentOf(ChangeNotices.For(entity).Path);
}
