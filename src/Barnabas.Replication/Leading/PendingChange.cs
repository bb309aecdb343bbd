namespace Barnabas.Replication;

/// <summary>What metadata that are committed, but not yet applied, do to a partition that this broker leads.</summary>
public enum PendingChange
{
    None,

    /// <summary>Another broker leads it, or none.</summary>
    Replacement,

    Deletion,
}
