using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Compares the files of all replicas of each partition after the nodes have ended: the same offset must contain the
/// same batch (I-01), and without compaction the replicas must have the same offsets from the last deletion on.
/// </summary>
internal static class ReplicaComparison
{
    public static void Run(
        SimulatedCluster cluster, MetadataImage image, Func<string, int, long> deletedUpTo, Findings findings)
    {
        foreach (TopicImage topic in image.Topics.All)
        {
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                if (topic.TryGetPartition(number, out PartitionImage? partition))
                {
                    long start = deletedUpTo(topic.Name, number);
                    Compare(cluster, $"{topic.Name}-{number}", partition, start, findings);
                }
            }
        }
    }

    private static void Compare(
        SimulatedCluster cluster, string name, PartitionImage partition, long start, Findings findings)
    {
        Dictionary<long, uint>? first = null;
        foreach (BrokerId id in partition.Replicas)
        {
            Dictionary<long, uint> batches = Batches(cluster.Nodes[id.Value - 1], name, start);
            first ??= batches;
            bool isCompacted = name.StartsWith("__", StringComparison.Ordinal)
                || name.StartsWith($"{TableKeeper.Topic}-", StringComparison.Ordinal);
            findings.Require(
                isCompacted || batches.Count == first.Count,
                $"{name}: {batches.Count} batches on {id}, {first.Count} on {partition.Replicas[0]} (I-01)");
            foreach ((long offset, uint crc) in batches)
            {
                findings.Require(
                    !first.TryGetValue(offset, out uint other) || other == crc || isCompacted,
                    $"{name}: {id} and {partition.Replicas[0]} differ at {offset} (I-01)");
            }
        }
    }

    /// <summary>The CRC of each batch from an offset on, which covers everything except offset and epoch.</summary>
    private static Dictionary<long, uint> Batches(SimulatedBroker node, string name, long start)
    {
        SimulatedDisk disk = node.Node.Disk;
        Dictionary<long, uint> found = [];
        string? directory = node.Directories.Select(root => $"{root}/{name}").FirstOrDefault(disk.DirectoryExists);
        IEnumerable<string> segments = directory is null
            ? []
            : disk.List(directory).Where(static file => file.EndsWith(".log", StringComparison.Ordinal));
        foreach (string segment in segments)
        {
            RecordBatchIterator batches = new(LogFilesCheck.Read(disk, $"{directory}/{segment}"));
            while (batches.MoveNext())
            {
                if (batches.Current.LastOffset.Value >= start)
                {
                    found[batches.Current.BaseOffset.Value] = batches.Current.Crc;
                }
            }
        }

        return found;
    }
}
