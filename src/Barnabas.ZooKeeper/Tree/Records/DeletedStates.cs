namespace Barnabas.ZooKeeper;

/// <summary>Tells a partition whose state znode was deleted, and which may have records, from a new one.</summary>
internal static class DeletedStates
{
    /// <summary>The paths of the missing states whose closest ancestor has lost a child.</summary>
    public static List<string> Of(TreeTopic topic, ZnodeTree tree) =>
    [
        .. topic.Partitions.Index()
            .Where(static found => found.Item.PartitionEpoch < 0)
            .Select(found => ZnodePaths.PartitionState(topic.Name, found.Index))
            .Where(path => Closest(tree, path).HasLostChild),
    ];

    /// <summary>True for an ancestor of a missing state that is known at most from its other descendants.</summary>
    public static bool NeedsRead(ZnodeTree tree, string ancestor) =>
        tree.Find(ancestor) is null or { Czxid: 0 }
        && ZnodePaths.IsBelow(ancestor, ZnodePaths.Topics)
        && ZnodePaths.ParentOf(ancestor) != ZnodePaths.Topics;

    private static Znode Closest(ZnodeTree tree, string path) =>
        tree.Find(path) ?? Closest(tree, ZnodePaths.ParentOf(path));
}
