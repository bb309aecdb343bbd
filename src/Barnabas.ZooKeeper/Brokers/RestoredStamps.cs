using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Deletes the other brokers' stamps that a backup has brought back, so that these notice the restore when they connect
/// (I-78). Each plan is one multi, and empty if nothing is left to do.
/// </summary>
public static class RestoredStamps
{
    /// <summary>
    /// After a starting broker's announcement in <see cref="ZnodePaths.Restored"/>. Connected brokers go on, and write
    /// their stamps again: those that have started since the restore guard themselves.
    /// </summary>
    public static List<ZnodeOperation> DeleteAtStart(ZnodeTree tree, BrokerId self) =>
        tree.Find(ZnodePaths.Restored) is { Data: null or [] } announcement
            ? [.. Delete(Others(tree, self).Where(stamp => stamp.Mzxid < announcement.Mzxid))]
            : [];

    /// <summary>Also gives the announcement data, which makes connected brokers check their stamps.</summary>
    public static List<ZnodeOperation> DeleteWhileRunning(ZnodeTree tree, BrokerId self)
    {
        Znode? earlier = tree.Find(ZnodePaths.Restored);
        bool isAnnounced = earlier?.Mzxid > (tree.Find(ZnodePaths.BrokerStamp(self))?.Mzxid ?? 0);
        List<ZnodeOperation> deletions = isAnnounced ? DeleteAtStart(tree, self) : [.. Delete(Others(tree, self))];
        if (isAnnounced && deletions.Count == 0)
        {
            return [];
        }

        byte[] data = "stamps deleted"u8.ToArray();
        return
        [
            earlier is null
                ? ZnodeOperation.Create(ZnodePaths.Restored, data)
                : ZnodeOperation.SetData(ZnodePaths.Restored, data, earlier.Version),
            .. deletions,
            // Or the next broker would take this one for one that stays.
            .. Delete(tree.Subtree(ZnodePaths.BrokerStamp(self))),
        ];
    }

    /// <summary>True if every other broker that keeps a stamp has left the tree, or is about to.</summary>
    public static bool HaveAllLeft(ZnodeTree tree, BrokerId self) =>
        tree.Find(ZnodePaths.Restored) is { Data: [_, ..] } && !Others(tree, self).Any();

    private static IEnumerable<Znode> Others(ZnodeTree tree, BrokerId self) => tree.ChildPaths(ZnodePaths.BrokerStamps)
        .Where(path => path != ZnodePaths.BrokerStamp(self))
        .Select(path => tree.Find(path)!);

    private static IEnumerable<ZnodeOperation> Delete(IEnumerable<Znode> stamps) =>
        stamps.Select(static stamp => ZnodeOperation.Delete(stamp.Path, stamp.Version));
}
