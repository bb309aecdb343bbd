namespace Barnabas.Replication;

/// <summary>What metadata that are committed, but not yet applied, do to a partition that this broker leads.</summary>
public enum PendingChange
{
    None,

    /// <summary>Such metadata are waiting, and their content cannot be seen.</summary>
    Unknown,

    /// <summary>Another broker leads it, or none.</summary>
    Replacement,

    Deletion,
}
