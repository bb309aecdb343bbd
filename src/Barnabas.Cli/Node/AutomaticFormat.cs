using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Cli;

/// <summary>
/// Formats the directories of a node that has never run. If any of them is formatted, none is touched: another one
/// that is empty may be a disk that is not mounted, which the node reports when it starts.
/// </summary>
internal static class AutomaticFormat
{
    /// <summary>Returns true if it formatted the directories.</summary>
    /// <param name="clusterId">The id for new directories.</param>
    /// <param name="voters">The voters of a new dynamic quorum, or null; called only for new directories.</param>
    /// <param name="checkCluster">Called with each formatted directory and its cluster id; may throw.</param>
    /// <param name="isForDevelopment">The user may prefer to give up what is left of the data.</param>
    /// <exception cref="CommandFailure">The directories cannot be read or written, or contain data.</exception>
    public static bool Run(
        NodeConfiguration node,
        string clusterId,
        Func<VoterSet?> voters,
        Action<string, string>? checkCluster = null,
        bool isForDevelopment = false)
    {
        try
        {
            IDisk disk = HostSystem.CreateDisk();
            string[] directories = [.. DirectoryAccess.DirectoriesOf(node)];
            // A broker in ZooKeeper mode takes the id of its cluster from there.
            if (node.IsZooKeeperMode || IsAnyFormatted(disk, directories, checkCluster))
            {
                return false;
            }

            foreach (string directory in directories)
            {
                // Formatting it again would create a new cluster without the existing data.
                RequireEmpty(disk, directory, isForDevelopment);
            }

            Array.ForEach(directories, directory => DeleteEmptyPartitions(disk, directory));
            StorageCommand.Format(node, clusterId, voters(), static options => options, TextWriter.Null);
            return true;
        }
        catch (Exception failure) when (
            failure is StorageFormatException or LogDirectoryException or CheckpointFormatException or DiskException)
        {
            throw new CommandFailure(DirectoryAccess.Explain(failure.Message, node));
        }
    }

    private static void RequireEmpty(IDisk disk, string directory, bool isForDevelopment)
    {
        try
        {
            LogDirectories.RequireEmpty(disk, directory);
        }
        catch (LogDirectoryException failure) when (isForDevelopment)
        {
            throw new LogDirectoryException(
                $"{failure.Message}. Or begin again without these data: {FreshStart.Command([directory])}");
        }
    }

    /// <summary>A cleaner of temporary files leaves them. The node would take them for data without metadata.</summary>
    private static void DeleteEmptyPartitions(IDisk disk, string directory)
    {
        foreach (string name in disk.DirectoryExists(directory) ? disk.List(directory) : [])
        {
            string path = $"{directory}/{name}";
            if (PartitionDirectoryName.Parse(name, out _) == PartitionDirectoryKind.Partition
                && disk.DirectoryExists(path)
                && disk.List(path).Count == 0)
            {
                disk.DeleteDirectory(path);
            }
        }
    }

    private static bool IsAnyFormatted(IDisk disk, string[] directories, Action<string, string>? checkCluster)
    {
        DiskException? unreadable = null;
        foreach (string directory in directories)
        {
            try
            {
                if (LogDirectories.ReadMeta(disk, directory) is { } meta)
                {
                    if (meta.ClusterId is { } stored)
                    {
                        checkCluster?.Invoke(directory, stored);
                    }

                    return true;
                }
            }
            catch (DiskException failure)
            {
                // A node starts with a failed disk if it has another.
                unreadable ??= failure;
            }
        }

        return unreadable is null ? false : throw unreadable;
    }
}
