using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Finds missing permissions when a log is opened. Otherwise the first append would find them, and take the whole log
/// directory offline. They are typical after a restore, or after a start as root.
/// </summary>
internal static class FilePermissions
{
    /// <summary>Returns a message if files cannot be listed, created or renamed in the directory.</summary>
    public static string? OfDirectory(IDisk disk, string directory) =>
        disk.IsPermitted(directory, FileOpening.ReadWrite) ? null : Denied("write", directory);

    /// <summary>
    /// Returns a message if a file of the active segment cannot be written, or one of another segment cannot be read.
    /// </summary>
    /// <param name="names">The files in the partition's directory.</param>
    public static string? OfSegments(IDisk disk, string directory, IReadOnlyList<string> names)
    {
        List<(string Name, Offset Segment)> files = [];
        Offset active = Offset.Zero;
        foreach (string name in names)
        {
            foreach (string kind in SegmentFileNames.Owned)
            {
                if (SegmentFileNames.TryParse(name, kind, out Offset segment))
                {
                    files.Add((name, segment));
                    active = kind == SegmentFileNames.Log ? Offset.Max(active, segment) : active;
                }
            }
        }

        foreach ((string name, Offset segment) in files)
        {
            string path = $"{directory}/{name}";
            if (!disk.IsPermitted(path, segment == active ? FileOpening.ReadWrite : FileOpening.Read))
            {
                return Denied(segment == active ? "write" : "read", path);
            }
        }

        return null;
    }

    private static string Denied(string access, string path) =>
        $"Permission denied: the user of this node may not {access} {path}. Correct the owner and the mode of the "
        + "files in the log directory, and restart the node";
}
