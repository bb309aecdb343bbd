namespace Barnabas.Metadata;

/// <summary>The operations that ACLs allow or deny, with their codes in the protocol.</summary>
public enum AccessOperation : sbyte
{
    Unknown = 0,

    /// <summary>Only in filters.</summary>
    Any = 1,
    All = 2,
    Read = 3,
    Write = 4,
    Create = 5,
    Delete = 6,
    Alter = 7,
    Describe = 8,
    ClusterAction = 9,
    DescribeConfigs = 10,
    AlterConfigs = 11,
    IdempotentWrite = 12,
    CreateTokens = 13,
    DescribeTokens = 14,
    TwoPhaseCommit = 15,
}
