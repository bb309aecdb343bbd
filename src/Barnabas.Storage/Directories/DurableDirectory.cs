using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Creates directories that survive a power failure.</summary>
public static class DurableDirectory
{
    /// <summary>A new name is durable once the directory that holds it is synced, and so on upwards. Blocks.</summary>
    public static void Create(IDisk disk, string directory)
    {
        List<string> parents = [];
        string path = directory;
        while (!disk.DirectoryExists(path) && Path.GetDirectoryName(path) is { } parent)
        {
            parents.Add(path = parent);
        }

        disk.CreateDirectory(directory);
        parents.ForEach(disk.SyncDirectory);
    }
}
