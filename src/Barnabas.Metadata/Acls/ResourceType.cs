namespace Barnabas.Metadata;

/// <summary>The kinds of resources that ACLs protect, with their codes in the protocol.</summary>
public enum ResourceType : sbyte
{
    Unknown = 0,

    /// <summary>Only in filters.</summary>
    Any = 1,
    Topic = 2,
    Group = 3,
    Cluster = 4,
    TransactionalId = 5,
    DelegationToken = 6,
    User = 7,
}
