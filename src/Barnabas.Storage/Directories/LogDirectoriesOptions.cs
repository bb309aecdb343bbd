namespace Barnabas.Storage;

/// <summary>Whose directories these have to be.</summary>
/// <param name="Paths"><c>log.dirs</c>: absolute paths, at least one.</param>
/// <param name="NodeId"><c>node.id</c></param>
/// <param name="ClusterId">The cluster this node must be of; null accepts the one that the directories name.</param>
public sealed record LogDirectoriesOptions(IReadOnlyList<string> Paths, int NodeId, string? ClusterId = null)
{
    /// <summary>
    /// Empty directories are formatted, with the <c>meta.properties</c> of version 0 that Apache Kafka requires in this
    /// mode. Needs <see cref="ClusterId"/>.
    /// </summary>
    public bool IsZooKeeperMode { get; init; }
}
