namespace Barnabas.ZooKeeper;

/// <summary>In the order of the lists of a setWatches request.</summary>
internal enum WatchKind
{
    Data,

    /// <summary>A watch on a znode that was missing.</summary>
    Creation,
    Children,
}
