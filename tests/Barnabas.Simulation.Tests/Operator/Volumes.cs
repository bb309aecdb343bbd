namespace Barnabas.Simulation.Tests;

/// <summary>All disks of all nodes, also those that are not mounted or not configured, and their snapshots.</summary>
internal sealed class Volumes(IReadOnlyList<SimulatedBroker> nodes)
{
    private readonly Dictionary<SimulatedBroker, List<string>> _paths =
        nodes.ToDictionary(static node => node, static node => node.Directories.ToList());

    private readonly Dictionary<(SimulatedBroker Node, string Path), SimulatedSnapshot> _unmounted = [];

    private readonly Dictionary<SimulatedBroker, List<Dictionary<string, SimulatedSnapshot>>> _snapshots =
        nodes.ToDictionary(static node => node, static _ => new List<Dictionary<string, SimulatedSnapshot>>());

    /// <summary>Where the disks of a node belong.</summary>
    public IReadOnlyList<string> PathsOf(SimulatedBroker node) => _paths[node];

    /// <summary>Where the metadata log of a node belongs.</summary>
    public static string MetadataPathOf(SimulatedBroker node) =>
        node.MetadataDirectory ?? SimulatedBroker.FirstDirectory;

    /// <summary>Attaches an empty disk and returns its path.</summary>
    public string Add(SimulatedBroker node)
    {
        string path = $"/added-{_paths[node].Count}";
        node.Node.Disk.Restore(path, SimulatedSnapshot.Empty);
        _paths[node].Add(path);
        return path;
    }

    public void Unmount(SimulatedBroker node, string path, bool hasMountPoint)
    {
        _unmounted.Add((node, path), node.Node.Disk.TakeSnapshot(path)!);
        node.Node.Disk.Restore(path, hasMountPoint ? SimulatedSnapshot.Empty : null);
    }

    /// <summary>Hides whatever was written below the mount point meanwhile.</summary>
    public void Mount(SimulatedBroker node, string path)
    {
        _unmounted.Remove((node, path), out SimulatedSnapshot? volume);
        node.Node.Disk.Restore(path, volume);
    }

    public void TakeSnapshot(SimulatedBroker node) =>
        _snapshots[node].Add(_paths[node].ToDictionary(static path => path, path => Read(node, path)));

    /// <summary>The oldest first; each has the volumes by their paths.</summary>
    public IReadOnlyList<Dictionary<string, SimulatedSnapshot>> SnapshotsOf(SimulatedBroker node) => _snapshots[node];

    public SimulatedSnapshot Read(SimulatedBroker node, string path) =>
        _unmounted.GetValueOrDefault((node, path)) ?? node.Node.Disk.TakeSnapshot(path) ?? SimulatedSnapshot.Empty;

    /// <summary>The content of all disks of all nodes.</summary>
    public List<(SimulatedBroker Node, SimulatedSnapshot Disk)> ReadAll() =>
        [.. nodes.SelectMany(node => _paths[node].Select(path => (node, Read(node, path))))];
}
