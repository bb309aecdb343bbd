namespace Barnabas.ZooKeeper;

/// <summary>An ephemeral znode ends with its session; a sequential one gets a counter appended to its name.</summary>
public enum ZnodeMode
{
    Persistent = 0,
    Ephemeral = 1,
    PersistentSequential = 2,
    EphemeralSequential = 3,
}
