using System.Text;

namespace Barnabas.ZooKeeper;

/// <summary>An operation of a multi.</summary>
public sealed record ZnodeOperation(ZnodeOperationKind Kind, string Path, byte[]? Data, int Version, ZnodeMode Mode)
{
    /// <summary>
    /// The sum of <see cref="Size"/> that a multi should stay below. It leaves room for a chroot, and for what the
    /// server adds when it logs the transaction.
    /// </summary>
    public const int MultiBytesMax = 768 << 10;

    private const int OverheadBytes = 128;

    /// <summary>The ACL of a created znode; null for the one that the client's options give its path.</summary>
    public IReadOnlyList<ZnodeAcl>? Acl { get; init; }

    /// <summary>An estimate of its size in a request.</summary>
    public int Size => OverheadBytes + Encoding.UTF8.GetByteCount(Path) + (Data?.Length ?? 0);

    public static ZnodeOperation Create(string path, byte[]? data, ZnodeMode mode = ZnodeMode.Persistent) =>
        new(ZnodeOperationKind.Create, path, data, ZnodeStat.AnyVersion, mode);

    public static ZnodeOperation SetData(string path, byte[]? data, int version) =>
        new(ZnodeOperationKind.SetData, path, data, version, default);

    public static ZnodeOperation Delete(string path, int version) =>
        new(ZnodeOperationKind.Delete, path, null, version, default);

    public static ZnodeOperation Check(string path, int version) =>
        new(ZnodeOperationKind.Check, path, null, version, default);

    public override string ToString() => $"{Kind} {Path}";
}
