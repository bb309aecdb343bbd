using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>The tree of names of a simulated disk. Its root is always there.</summary>
internal sealed class SimulatedNames
{
    private readonly SimulatedDirectory _root = new();

    public SimulatedEntry? Find(ReadOnlySpan<char> path)
    {
        SimulatedEntry? entry = _root;
        foreach (Range part in path.Split('/'))
        {
            ReadOnlySpan<char> name = path[part];
            if (!name.IsEmpty
                && (entry is not SimulatedDirectory directory
                    || !directory.Names.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out entry)))
            {
                return null;
            }
        }

        return entry;
    }

    public SimulatedDirectory FindDirectory(string path) => Find(path) as SimulatedDirectory
        ?? throw new DiskException(DiskError.NotFound, path, "the directory does not exist");

    public (SimulatedDirectory Parent, string Name) ParentOf(string path)
    {
        ReadOnlySpan<char> whole = path.AsSpan().TrimEnd('/');
        Invariant.That(!whole.IsEmpty, "the root of a disk is not made, moved or deleted");
        int start = whole.LastIndexOf('/') + 1;
        return Find(whole[..start]) is SimulatedDirectory found
            ? (found, whole[start..].ToString())
            : throw new DiskException(DiskError.NotFound, path, "the directory does not exist");
    }

    public void CreateDirectories(string path)
    {
        SimulatedDirectory directory = _root;
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!directory.Names.TryGetValue(name, out SimulatedEntry? entry))
            {
                entry = new SimulatedDirectory();
                directory.Change(name, entry);
            }

            directory = entry as SimulatedDirectory
                ?? throw new DiskException(DiskError.Failed, path, "a file has this name");
        }
    }

    /// <summary>Returns what the new name led to before.</summary>
    public SimulatedEntry? Rename(string from, string to)
    {
        SimulatedEntry moved = Find(from)
            ?? throw new DiskException(DiskError.NotFound, from, "the path does not exist");
        (SimulatedDirectory source, string oldName) = ParentOf(from);
        (SimulatedDirectory target, string newName) = ParentOf(to);
        target.Names.TryGetValue(newName, out SimulatedEntry? replaced);
        if (ReferenceEquals(replaced, moved))
        {
            return null;
        }

        bool isOtherKind = replaced is not null && replaced.GetType() != moved.GetType();
        if (isOtherKind || replaced is SimulatedDirectory { Names.Count: > 0 })
        {
            throw new DiskException(DiskError.Failed, to, "the new name is taken");
        }

        if (ReferenceEquals(source, target))
        {
            target.Change(newName, moved, oldName);
        }
        else
        {
            target.Change(newName, moved);
            source.Change(oldName, null);
            target.Sync();
            source.Sync();
        }

        return replaced;
    }

    public void LosePower(SimulatedRandom random)
    {
        LosePower(_root, random);
    }

    public IEnumerable<SimulatedInode> AllFiles() => FilesBelow(_root);

    public static IEnumerable<SimulatedInode> FilesBelow(SimulatedDirectory directory)
    {
        foreach (SimulatedEntry entry in directory.Names.Values)
        {
            if (entry is SimulatedInode inode)
            {
                yield return inode;
            }
            else if (entry is SimulatedDirectory child)
            {
                foreach (SimulatedInode below in FilesBelow(child))
                {
                    yield return below;
                }
            }
        }
    }

    public static void SyncNames(SimulatedDirectory directory)
    {
        directory.Sync();
        foreach (SimulatedEntry entry in directory.Names.Values)
        {
            if (entry is SimulatedDirectory child)
            {
                SyncNames(child);
            }
        }
    }

    public static void LosePower(SimulatedDirectory directory, SimulatedRandom random)
    {
        directory.LosePower(random);
        foreach (SimulatedEntry entry in directory.Names.Values)
        {
            if (entry is SimulatedInode inode)
            {
                inode.LosePower(random);
            }
            else if (entry is SimulatedDirectory child)
            {
                LosePower(child, random);
            }
        }
    }
}
