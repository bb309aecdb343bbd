namespace Barnabas.Metadata;

/// <summary>How far the migration from ZooKeeper has come (KIP-866). The numbers are those of the record.</summary>
public enum ZkMigrationState : sbyte
{
    /// <summary>The cluster was created in KRaft mode.</summary>
    None = 0,

    /// <summary>The metadata are copied, and changes are written to ZooKeeper too.</summary>
    Migration = 1,

    /// <summary>The quorum waits for the brokers; the metadata are still in ZooKeeper alone.</summary>
    PreMigration = 2,

    /// <summary>ZooKeeper is no longer used. This is final.</summary>
    PostMigration = 3,
}
