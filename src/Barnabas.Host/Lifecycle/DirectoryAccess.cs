using Barnabas.Configuration;
using Barnabas.Platform;

namespace Barnabas.Host;

/// <summary>Explains why this process cannot write to the directories of a node, and what to do about it.</summary>
public static class DirectoryAccess
{
    /// <summary>What a node writes first. After a format or a start by another user, these are that user's.</summary>
    private static readonly string[] FirstWritten = [".lock", "__cluster_metadata-0"];

    /// <summary>The log directories and the metadata directory, as full paths, each once.</summary>
    public static IEnumerable<string> DirectoriesOf(NodeConfiguration node) =>
        node.LogDirectories
            .Append(node.MetadataLogDirectory)
            .Select(Path.GetFullPath)
            .Distinct(StringComparer.Ordinal);

    /// <summary>One sentence with cause and remedy for each directory that this process cannot write to.</summary>
    public static IReadOnlyList<string> FindProblems(NodeConfiguration node)
    {
        IDisk disk = HostSystem.CreateDisk();
        return [.. DirectoriesOf(node).Select(directory => FindProblem(disk, directory)).OfType<string>()];
    }

    /// <summary>Adds the problems of the node's directories, if there are any, to the message of a failure.</summary>
    public static string Explain(string failure, NodeConfiguration node) =>
        FindProblems(node) is { Count: > 0 } problems
            ? $"{failure.TrimEnd('.')}. {string.Join(". ", problems)}"
            : failure;

    /// <summary>
    /// One warning for each directory of another user, if this process runs as root: that user's node could not use
    /// the files that root creates there.
    /// </summary>
    public static IEnumerable<string> FindOtherOwners(NodeConfiguration node)
    {
        foreach (string directory in !HostSystem.IsPortable && SystemUser.Current.IsRoot ? DirectoriesOf(node) : [])
        {
            if (SystemUser.OwnerOf(directory) is { IsRoot: false } owner)
            {
                yield return $"{directory} belongs to the user {owner}, but this command runs as root and creates "
                    + $"files of root there. Before a node runs as {owner}, run: chown -R {owner} {directory}";
            }
        }
    }

    private static string? FindProblem(IDisk disk, string directory)
    {
        string existing = directory;
        while (!Path.Exists(existing) && Path.GetDirectoryName(existing) is { } parent)
        {
            existing = parent;
        }

        if (!Directory.Exists(existing))
        {
            return $"{existing} is a file, not a directory: correct log.dirs";
        }

        if (HostSystem.IsPortable)
        {
            return null;
        }

        SystemUser user = SystemUser.Current;
        if (Mounts.IsReadOnly(existing))
        {
            return $"{directory} is on a read-only mount: mount a writable volume there, or, for a systemd service, "
                + "add the directory to ReadWritePaths";
        }

        if (existing != directory)
        {
            return disk.IsPermitted(existing, FileOpening.ReadWrite)
                ? null
                : $"The user {user} may not create {directory} in {existing}. Choose another directory, or run as "
                    + $"root: install -d -o {user} {directory}";
        }

        string? denied = FirstWritten.Select(name => Path.Combine(directory, name))
            .Prepend(directory)
            .FirstOrDefault(path => !disk.IsPermitted(path, FileOpening.ReadWrite));
        return denied is null ? null
            : SystemUser.OwnerOf(denied) is { } owner && owner != user
                ? $"{denied} belongs to the user {owner}, and this process runs as {user}. Run it as the owner, or "
                    + $"run as root: chown -R {user} {directory}"
            : $"The mode of {denied} does not let its owner {user} write. Run: chmod -R u+rwX {directory}";
    }
}
