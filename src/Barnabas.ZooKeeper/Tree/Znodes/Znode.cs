namespace Barnabas.ZooKeeper;

/// <summary>A znode as it was read. <c>EphemeralOwner</c> is 0 for a persistent one.</summary>
public sealed record Znode(
    string Path, byte[]? Data, int Version = 0, long Czxid = 0, long EphemeralOwner = 0, long Mzxid = 0)
{
    /// <summary>A child was deleted at some time.</summary>
    public bool HasLostChild { get; init; }

    public static Znode Of(string path, ZooKeeperResult read) => new(
        path, read.Data, read.Stat.Version, read.Stat.Czxid, read.Stat.EphemeralOwner, read.Stat.Mzxid)
    {
        HasLostChild = read.Stat.Cversion > read.Stat.ChildCount,
    };
}
