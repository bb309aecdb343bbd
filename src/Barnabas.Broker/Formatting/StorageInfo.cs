using System.Globalization;
using Barnabas.Kernel;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Describes log directories, as <c>kafka-storage info</c> does.</summary>
public sealed class StorageInfo
{
    private StorageInfo(IReadOnlyList<string> found, MetaProperties? first, IReadOnlyList<string> problems)
    {
        Found = found;
        First = first;
        Problems = problems;
    }

    /// <summary>Directories that exist.</summary>
    public IReadOnlyList<string> Found { get; }

    /// <summary>The properties of the first formatted directory; null if none is formatted.</summary>
    public MetaProperties? First { get; }

    public IReadOnlyList<string> Problems { get; }

    /// <summary>The exit code of the tool.</summary>
    public int ExitCode => Problems.Count > 0 ? 1 : 0;

    /// <summary>True if all directories are formatted, and fit each other and the mode of the node.</summary>
    public bool IsConsistent { get; private init; }

    public static StorageInfo Read(IDisk disk, IEnumerable<string> directories, bool isZooKeeperMode = false) =>
        Read(disk, directories, isZooKeeperMode, hasRemoteStorage: false);

    public static StorageInfo Read(
        IDisk disk, IEnumerable<string> directories, bool isZooKeeperMode, bool hasRemoteStorage)
    {
        var found = new List<string>();
        var problems = new List<string>();
        MetaProperties? first = null;
        int tiered = 0;
        foreach (string directory in directories.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))
        {
            if (!disk.DirectoryExists(directory))
            {
                problems.Add(disk.FileExists(directory)
                    ? $"{directory} is not a directory"
                    : $"{directory} does not exist");
                continue;
            }

            found.Add(directory);
            if (ReadMeta(disk, directory, problems) is not { } meta)
            {
                continue;
            }

            int before = problems.Count;
            if (!hasRemoteStorage)
            {
                FindTieredTopics(disk, directory, problems);
            }

            tiered += problems.Count - before;
            first ??= meta;
            if (first.ClusterId is { } cluster && (meta.ClusterId ?? cluster) != cluster)
            {
                problems.Add("Mismatched cluster IDs between storage directories.");
            }
            else if (first.NodeId != meta.NodeId)
            {
                problems.Add("Mismatched node IDs between storage directories.");
            }
        }

        if (first is { Version: not 0 } && isZooKeeperMode)
        {
            problems.Add("The configuration is for ZooKeeper mode, but the directories are formatted for KRaft.");
        }
        else if (first is { Version: 0 } && !isZooKeeperMode)
        {
            problems.Add(
                "The kafka configuration file appears to be for a cluster in KRaft mode, but the directories are " +
                "formatted for legacy mode.");
        }

        return new StorageInfo(found, first, problems) { IsConsistent = first is not null && problems.Count == tiered };
    }

    /// <summary>The same with further problems.</summary>
    public StorageInfo With(IEnumerable<string> problems) =>
        new(Found, First, [.. Problems, .. problems]) { IsConsistent = IsConsistent };

    /// <summary>The lines that the tool prints.</summary>
    public IEnumerable<string> ToLines()
    {
        if (Found.Count > 0)
        {
            yield return Found.Count == 1 ? "Found log directory:" : "Found log directories:";
            foreach (string directory in Found)
            {
                yield return $"  {directory}";
            }

            yield return "";
        }

        if (First is { } meta)
        {
            yield return $"Found metadata: {Describe(meta)}";
            yield return "";
        }

        if (Problems.Count > 0)
        {
            yield return Problems.Count == 1 ? "Found problem:" : "Found problems:";
            foreach (string problem in Problems)
            {
                yield return $"  {problem}";
            }

            yield return "";
        }
    }

    private static MetaProperties? ReadMeta(IDisk disk, string directory, List<string> problems)
    {
        try
        {
            if (LogDirectories.ReadMeta(disk, directory) is { } meta)
            {
                return meta;
            }

            problems.Add($"{directory} is not formatted.");
        }
        catch (CheckpointFormatException damage)
        {
            problems.Add($"Error loading {directory}/{MetaProperties.Name}: {damage.Message}");
        }

        return null;
    }

    private static void FindTieredTopics(IDisk disk, string directory, List<string> problems)
    {
        try
        {
            problems.AddRange(StoredTieredTopics.Read(disk, directory).Select(static topic =>
                $"Topic {topic} has {TieredTopics.Key}=true. This node has no remote storage, and keeps its replicas "
                + "offline and unchanged. Leave them on Apache Kafka, or turn off remote storage there first."));
        }
        catch (Exception failure) when (failure is DiskException or SnapshotDamagedException)
        {
            problems.Add($"The metadata in {directory} cannot be checked for tiered topics: {failure.Message}");
        }
    }

    private static string Describe(MetaProperties meta)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["version"] = meta.Version.ToString(CultureInfo.InvariantCulture),
        };
        if (meta.ClusterId is { } cluster)
        {
            values["cluster.id"] = cluster;
        }

        if (meta.NodeId is { } node)
        {
            values[meta.Version == 0 ? "broker.id" : "node.id"] = node.ToString(CultureInfo.InvariantCulture);
        }

        if (!meta.DirectoryId.IsZero)
        {
            values["directory.id"] = meta.DirectoryId.ToString();
        }

        return $"{{{string.Join(", ", values.Select(static value => $"{value.Key}={value.Value}"))}}}";
    }
}
