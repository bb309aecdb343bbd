namespace Barnabas.ZooKeeper;

/// <summary>What ZooKeeper records about a znode.</summary>
/// <param name="Czxid">The transaction that created it.</param>
/// <param name="Mzxid">The transaction that last changed its data.</param>
/// <param name="Version">The number of changes of its data.</param>
/// <param name="Cversion">The number of changes of its children.</param>
/// <param name="Aversion">The number of changes of its ACL.</param>
/// <param name="EphemeralOwner">The session that owns it; 0 if it is persistent.</param>
/// <param name="Pzxid">The transaction that last changed its children.</param>
public readonly record struct ZnodeStat(
    long Czxid,
    long Mzxid,
    long Ctime,
    long Mtime,
    int Version,
    int Cversion,
    int Aversion,
    long EphemeralOwner,
    int DataLength,
    int ChildCount,
    long Pzxid)
{
    /// <summary>Makes a write unconditional.</summary>
    public const int AnyVersion = -1;
}
