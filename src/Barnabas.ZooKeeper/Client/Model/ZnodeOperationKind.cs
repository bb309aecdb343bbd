namespace Barnabas.ZooKeeper;

/// <summary>The values are ZooKeeper's opcodes.</summary>
public enum ZnodeOperationKind
{
    Create = 1,
    Delete = 2,
    SetData = 5,
    Check = 13,
}
