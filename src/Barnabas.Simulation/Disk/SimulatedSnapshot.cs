namespace Barnabas.Simulation;

/// <summary>An immutable copy of a directory of a simulated disk with all its content, as readers saw it.</summary>
public sealed class SimulatedSnapshot
{
    private readonly SortedDictionary<string, SimulatedSnapshot> _directories = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (byte[] Content, long ModifiedMs)> _files = new(StringComparer.Ordinal);

    internal SimulatedSnapshot(SimulatedDirectory directory)
    {
        foreach ((string name, SimulatedEntry entry) in directory.Names)
        {
            if (entry is SimulatedInode file)
            {
                byte[] content = new byte[file.Length];
                file.Read(content, 0);
                _files.Add(name, (content, file.ModifiedMs));
            }
            else
            {
                _directories.Add(name, new SimulatedSnapshot((SimulatedDirectory)entry));
            }
        }
    }

    /// <summary>A directory with nothing in it.</summary>
    public static SimulatedSnapshot Empty { get; } = new(new SimulatedDirectory());

    public IReadOnlyDictionary<string, SimulatedSnapshot> Directories => _directories;

    /// <summary>In the order of their names.</summary>
    public IEnumerable<(string Name, ReadOnlyMemory<byte> Content)> Files =>
        _files.Select(static file => (file.Key, (ReadOnlyMemory<byte>)file.Value.Content));

    /// <summary>A new directory with this content, all of it synced.</summary>
    internal SimulatedDirectory ToDirectory()
    {
        SimulatedDirectory directory = new();
        foreach ((string name, (byte[] content, long modifiedMs)) in _files)
        {
            SimulatedInode file = new() { ModifiedMs = modifiedMs };
            file.Write(content, 0);
            file.Sync();
            directory.Change(name, file);
        }

        foreach ((string name, SimulatedSnapshot child) in _directories)
        {
            directory.Change(name, child.ToDirectory());
        }

        directory.Sync();
        return directory;
    }
}
