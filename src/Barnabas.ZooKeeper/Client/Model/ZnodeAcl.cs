namespace Barnabas.ZooKeeper;

/// <summary>An entry of the access control list of a znode.</summary>
public readonly record struct ZnodeAcl(ZnodePermissions Permissions, string Scheme, string Id)
{
    public static IReadOnlyList<ZnodeAcl> Open { get; } = [new(ZnodePermissions.All, "world", "anyone")];

    /// <summary>The server replaces <c>auth</c> with the identities of the connection.</summary>
    public static IReadOnlyList<ZnodeAcl> CreatorOnly { get; } = [new(ZnodePermissions.All, "auth", "")];

    public static IReadOnlyList<ZnodeAcl> WorldReadable { get; } =
        [.. CreatorOnly, new(ZnodePermissions.Read, "world", "anyone")];

    /// <summary>True if everybody may do more than read.</summary>
    public static bool IsOpen(IReadOnlyList<ZnodeAcl> acl) =>
        acl.Any(static entry => entry.Scheme == "world" && (entry.Permissions & ~ZnodePermissions.Read) != 0);
}
