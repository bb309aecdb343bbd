namespace Barnabas.ZooKeeper;

/// <summary>
/// A znode that only this client writes, and the zxid of its last write. An ensemble with an older version of it has
/// lost changes. The ensemble's own zxid cannot show that, because each leader election raises its epoch.
/// </summary>
public sealed record ZooKeeperWitness(string Path, long Mzxid);
