using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.Cli;

/// <summary>Tells a developer how to start over after a temp-file cleaner has deleted files of a node.</summary>
internal static class FreshStart
{
    private const string MetadataFolder = "__cluster_metadata-0";
    private const string AppliedMetadataFile = "barnabas-applied-metadata";

    /// <summary>A shell command that moves directories out of the way.</summary>
    public static string Command(IEnumerable<string> directories) => string.Join(" && ", directories
        .Select(static directory => $"'{directory.Replace("'", @"'\''", StringComparison.Ordinal)}'")
        .Select(static quoted => $"mv {quoted} {quoted}.old"));

    /// <summary>Null unless the node has run before and its metadata log has no segment.</summary>
    public static string? FindAdvice(NodeConfiguration node)
    {
        IDisk disk = HostSystem.CreateDisk();
        string folder = $"{node.MetadataLogDirectory}/{MetadataFolder}";
        string[] directories = [.. DirectoryAccess.DirectoriesOf(node)];
        try
        {
            bool hasRun = directories.Any(directory => disk.FileExists($"{directory}/{AppliedMetadataFile}"));
            bool hasSegments = disk.DirectoryExists(folder)
                && disk.List(folder).Any(static name => name.EndsWith(".log", StringComparison.Ordinal));
            return hasRun && !hasSegments
                ? $"The metadata log in {folder} was deleted. Restore it, or stop the node and begin again without "
                    + $"its data: {Command(directories)}"
                : null;
        }
        catch (DiskException)
        {
            // The node reports that when it opens the directory.
            return null;
        }
    }
}
