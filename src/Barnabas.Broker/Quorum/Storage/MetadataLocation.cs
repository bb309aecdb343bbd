using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Checks that the configuration names the directory in which the metadata log really is. Without
/// <c>metadata.log.dir</c> that is the first of <c>log.dirs</c>, so editing that list can change it. Blocks.
/// </summary>
internal static class MetadataLocation
{
    public const string Folder = TopicName.ClusterMetadata + "-0";

    /// <summary>Why a node must not start with these directories; null if it may. Changes nothing.</summary>
    public static string? ObjectionToStart(IDisk disk, string metadata, IReadOnlyList<string> directories)
    {
        if (FindMisplaced(disk, metadata, directories) is { } misplaced)
        {
            return misplaced;
        }

        // Other directories are formatted at the start, but an empty metadata log would be a loss of votes and topics.
        return IsFormatted(disk, metadata) == false && directories.Any(path => IsFormatted(disk, path) == true)
            ? $"The directory of the metadata log, {metadata}, is not formatted, but other log directories are. If its "
                + "disk is not mounted, mount it. If the metadata log is in another directory, name that one in "
                + "metadata.log.dir. If the disk is new, run 'barnabas storage format --ignore-formatted'"
            : null;
    }

    /// <summary>Describes a metadata log outside of the configured directory; null if there is none.</summary>
    public static string? FindMisplaced(IDisk disk, string metadata, IReadOnlyList<string> directories)
    {
        if (directories.FirstOrDefault(path => !IsSame(path, metadata) && HasRecords(disk, path)) is not { } other)
        {
            return null;
        }

        return HasRecords(disk, metadata)
            ? $"There are two metadata logs, {metadata}/{Folder} and {other}/{Folder}. Keep one, name its directory "
                + "in metadata.log.dir, and move the other out of the log directories. If other controllers have the "
                + "metadata, either will do; otherwise 'barnabas dump-log --cluster-metadata-decoder' shows which one "
                + "has the topics"
            : $"The metadata log is in {other}, but the configuration expects it in {metadata}: in metadata.log.dir "
                + $"or, without that, in the first of log.dirs. Set metadata.log.dir={other}";
    }

    private static bool IsSame(string one, string other) =>
        Path.TrimEndingDirectorySeparator(one) == Path.TrimEndingDirectorySeparator(other);

    /// <summary>Null if the directory cannot be read, which is reported when it is opened.</summary>
    private static bool? IsFormatted(IDisk disk, string path)
    {
        try
        {
            // A listing is slow with many partitions, but nothing else distinguishes a missing file from denied access.
            return disk.FileExists($"{path}/{MetaProperties.Name}")
                || (disk.DirectoryExists(path) && disk.List(path).Contains(MetaProperties.Name));
        }
        catch (DiskException)
        {
            return null;
        }
    }

    /// <summary>Formatting alone leaves a folder without any.</summary>
    private static bool HasRecords(IDisk disk, string path)
    {
        string folder = $"{path}/{Folder}";
        try
        {
            return disk.DirectoryExists(folder) && disk.List(folder).Any(name =>
                SnapshotId.TryParse(name, out SnapshotId snapshot)
                    ? snapshot.EndOffset > 0
                    : name.EndsWith(".log", StringComparison.Ordinal) && !IsEmpty(disk, folder, name));
        }
        catch (DiskException)
        {
            // The directory goes offline when it is opened.
            return false;
        }
    }

    private static bool IsEmpty(IDisk disk, string folder, string name)
    {
        using IDiskFile file = disk.Open($"{folder}/{name}", FileOpening.Read);
        return file.Length == 0;
    }
}
