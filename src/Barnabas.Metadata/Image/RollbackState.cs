namespace Barnabas.Metadata;

/// <summary>How far the quorum has come in giving the cluster back to ZooKeeper.</summary>
public enum RollbackState : sbyte
{
    None = 0,

    /// <summary>The metadata do not change while the last changes are written to ZooKeeper.</summary>
    Draining = 1,

    /// <summary>The quorum never changes the metadata or writes to ZooKeeper again.</summary>
    Done = 2,
}
