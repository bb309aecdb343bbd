namespace Barnabas.ZooKeeper;

/// <summary>
/// Operations in the order in which they must run. Each is conditional on the version in the tree, and is applied to
/// the tree when it is added.
/// </summary>
internal sealed class WritePlan(ZnodeTree tree)
{
    /// <summary>For ACLs, alone in their multi: a little less than the default <c>jute.maxbuffer</c>.</summary>
    public const int LoneStepBytesMax = 1_045_000;

    // Room for the checks and the progress marker that the caller adds to each multi.
    private const int StepBytesMax = ZnodeOperation.MultiBytesMax - 1024;

    // The operations of one step go into the same multi.
    private readonly List<ZnodeOperation[]> _steps = [];
    private readonly HashSet<string> _announced = new(StringComparer.Ordinal);

    public List<ZnodeProblem> Problems { get; } = [];

    public bool IsEmpty => _steps.Count == 0;

    /// <summary>Sets the data, or creates the znode and its missing parents.</summary>
    public void Put(string path, byte[]? data, bool notifies = false)
    {
        Znode? known = tree.Find(path);
        if (known is null)
        {
            PutIfAbsent(ZnodePaths.ParentOf(path));
        }

        if (TryAdd(
            known is null ? ZnodeOperation.Create(path, data) : ZnodeOperation.SetData(path, data, known.Version),
            notifies))
        {
            tree.Put(known is null ? new Znode(path, data) : known with { Data = data, Version = known.Version + 1 });
        }
    }

    /// <summary>Deletes the znode after its descendants, if it exists.</summary>
    public void Delete(string path, bool notifies = false)
    {
        foreach (Znode node in tree.Subtree(path).Reverse())
        {
            // Without a notice the caller removes something as a whole, whatever was written to it.
            bool isEntity = notifies && node.Path == path;
            TryAdd(ZnodeOperation.Delete(node.Path, isEntity ? node.Version : ZnodeStat.AnyVersion), isEntity);
        }

        tree.Remove(path);
    }

    /// <summary>Fails the multi unless the znode exists.</summary>
    public void Require(string path) => TryAdd(ZnodeOperation.Check(path, ZnodeStat.AnyVersion), notifies: false);

    /// <summary>Adds a change notice for an entity, unless it has one.</summary>
    public void Announce(string entityPath)
    {
        if (!_announced.Contains(entityPath))
        {
            TryAdd(NoticeFor(entityPath), notifies: false);
        }
    }

    /// <summary>The steps in as few multis as fit, each beginning with the guards.</summary>
    public List<List<ZnodeOperation>> ToMultis(ReadOnlySpan<ZnodeOperation> guards)
    {
        List<List<ZnodeOperation>> multis = [];
        int bytes = 0;
        foreach (ZnodeOperation[] step in _steps)
        {
            int size = step.Sum(static operation => operation.Size);
            if (multis.Count == 0 || bytes + size > StepBytesMax)
            {
                multis.Add([.. guards]);
                bytes = 0;
            }

            multis[^1].AddRange(step);
            bytes += size;
        }

        return multis;
    }

    private void PutIfAbsent(string path)
    {
        if (!tree.Contains(path))
        {
            Put(path, null);
        }
    }

    private ZnodeOperation NoticeFor(string entityPath)
    {
        _announced.Add(entityPath);
        (string path, byte[] data) = ChangeNotices.For(entityPath);
        PutIfAbsent(ZnodePaths.ParentOf(path));
        return ZnodeOperation.Create(path, data, ZnodeMode.PersistentSequential);
    }

    private bool TryAdd(ZnodeOperation operation, bool notifies)
    {
        ZnodeOperation[] step = notifies ? [operation, NoticeFor(operation.Path)] : [operation];
        int bytesMax = EntityPaths.IsAcl(operation.Path) ? LoneStepBytesMax : StepBytesMax;
        if (step.Sum(static candidate => candidate.Size) > bytesMax)
        {
            Problems.Add(new ZnodeProblem(
                operation.Path,
                $"{operation.Data?.Length} bytes are too many for a znode; the limit is about {bytesMax}"));
            return false;
        }

        _steps.Add(step);
        return true;
    }
}
