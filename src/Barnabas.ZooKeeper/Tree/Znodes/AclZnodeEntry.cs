namespace Barnabas.ZooKeeper;

/// <summary>One entry of an <see cref="AclZnode"/>, with the numbers of the protocol.</summary>
public readonly record struct AclZnodeEntry(string Principal, string Host, sbyte Operation, sbyte PermissionType);
