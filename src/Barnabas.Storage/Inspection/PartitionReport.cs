using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>The content of a partition's directory.</summary>
/// <param name="Bytes">The size of all segments.</param>
/// <param name="EndOffset">The offset after the last valid batch.</param>
public sealed record PartitionReport(
    TopicPartition Partition,
    string Path,
    int Segments,
    long Bytes,
    Offset StartOffset,
    Offset EndOffset,
    IReadOnlyList<Finding> Findings)
{
    internal const string ClusterMetadata = PartitionDirectoryName.MetadataTopic;

    /// <summary>
    /// False for the metadata of the cluster: a node without it would take all its partitions for those of unknown
    /// topics.
    /// </summary>
    public bool MayBeSetAside => Partition.Topic != ClusterMetadata;
}
