namespace Barnabas.ZooKeeper;

/// <summary>Create and Delete refer to the children of a znode.</summary>
[Flags]
public enum ZnodePermissions
{
    None = 0,
    Read = 1,
    Write = 2,
    Create = 4,
    Delete = 8,
    Admin = 16,
    All = Read | Write | Create | Delete | Admin,
}
