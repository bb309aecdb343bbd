using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>An ACL prepared for checks.</summary>
internal sealed class AclRule
{
    private readonly int _operations;
    private readonly HostRange _hosts;

    public AclRule(Uuid id, AccessControlEntry entry, bool allowsRanges = true)
    {
        Id = id;
        Entry = entry;
        IsDeny = entry.PermissionType != AclPermissionType.Allow;
        PrincipalHash = Requester.HashOf(entry.Principal);
        _operations = OperationsOf(entry.Operation, IsDeny);
        bool applies = allowsRanges || IsDeny || !Kafka3Hosts.AppliesOnlyInKRaftMode(entry.Host);
        _hosts = applies && HostRange.TryParse(entry.Host, out HostRange hosts) ? hosts : default;
    }

    public Uuid Id { get; }

    public AccessControlEntry Entry { get; }

    public bool IsDeny { get; }

    public ulong PrincipalHash { get; }

    /// <summary>True if the rule is about this operation from the address of the requester.</summary>
    public bool Covers(AccessOperation operation, Requester requester) =>
        (_operations & Bit(operation)) != 0 && _hosts.Contains(requester.AddressNumber, requester.IsV4);

    /// <summary>
    /// Permission to change or read a resource implies permission to describe it. A denial implies nothing.
    /// </summary>
    private static int OperationsOf(AccessOperation operation, bool isDeny) => operation switch
    {
        AccessOperation.All => -1,
        < AccessOperation.All or > AccessOperation.TwoPhaseCommit => 0,
        _ when isDeny => Bit(operation),
        AccessOperation.Read or AccessOperation.Write or AccessOperation.Delete or AccessOperation.Alter =>
            Bit(operation) | Bit(AccessOperation.Describe),
        AccessOperation.AlterConfigs => Bit(operation) | Bit(AccessOperation.DescribeConfigs),
        _ => Bit(operation),
    };

    private static int Bit(AccessOperation operation) => 1 << (int)operation;
}
