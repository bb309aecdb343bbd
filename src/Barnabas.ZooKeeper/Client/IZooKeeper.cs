namespace Barnabas.ZooKeeper;

/// <summary>
/// The calls of ZooKeeper, for the code of one mailbox. They are pipelined. Each ends exactly once, on that mailbox, in
/// the order of the calls, and never within the call. Paths are relative to the chroot.
/// </summary>
/// <remarks>
/// After a lost connection, reads are sent again and writes end with <see cref="ZooKeeperError.OutcomeUnknown"/>. A
/// watch fires once and ends silently with its session; the same delegate is registered once for a path. After
/// <see cref="IDisposable.Dispose"/> no callback runs, and calls that were not sent yet are dropped.
/// </remarks>
public interface IZooKeeper : IDisposable
{
    /// <summary>Sets no watch if the znode is missing.</summary>
    void GetData(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null);

    /// <summary>Sets no watch if the znode is missing.</summary>
    void GetChildren(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null);

    /// <summary>A missing znode gives <see cref="ZooKeeperError.NoNode"/>, and is watched too.</summary>
    void Exists(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null);

    void Create(string path, byte[]? data, ZnodeMode mode, Action<ZooKeeperResult> done);

    void SetData(string path, byte[]? data, int version, Action<ZooKeeperResult> done);

    void Delete(string path, int version, Action<ZooKeeperResult> done);

    /// <summary>Runs all operations or none.</summary>
    void Multi(IReadOnlyList<ZnodeOperation> operations, Action<ZooKeeperResult> done);

    /// <summary>Creates a znode and its parents, without data, as far as they are missing.</summary>
    void EnsurePath(string path, Action<ZooKeeperResult> done);

    /// <summary>Lets the server catch up with the leader, so that later reads see all earlier writes.</summary>
    void Sync(Action<ZooKeeperResult> done);

    void GetAcl(string path, Action<ZooKeeperResult> done);

    void SetAcl(string path, IReadOnlyList<ZnodeAcl> acl, Action<ZooKeeperResult> done);
}
