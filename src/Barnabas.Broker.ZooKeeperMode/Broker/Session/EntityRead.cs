using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The znode of an entity, or its absence.</summary>
/// <param name="Number">See <see cref="EarlyReads.NextNumber"/>.</param>
/// <param name="NoticeZxid">The creation of the last notice that had named the entity before; 0 if none had.</param>
internal sealed record EntityRead(ZooKeeperResult Found, long Number, long NoticeZxid)
{
    public static List<string> PathsOf(List<EntityRead> reads) =>
        [.. reads.Select(static read => read.Found.Path).Distinct()];

    public static ZnodeTree TreeOf(List<EntityRead> reads)
    {
        ZnodeTree tree = new();
        foreach (ZooKeeperResult found in reads.Select(static read => read.Found).Where(static found => found.IsOk))
        {
            tree.Put(Znode.Of(found.Path, found));
        }

        return tree;
    }
}
