namespace Barnabas.ZooKeeper;

/// <summary>An item that differs between the tree and an image. The side that lacks it is null.</summary>
internal sealed record EntityDifference(string Path, EntityItem? InTree, EntityItem? InImage)
{
    /// <summary>True if the znode is malformed at this item, so that it is not known what it should say.</summary>
    public bool IsUnknownInTree { get; init; }
}
