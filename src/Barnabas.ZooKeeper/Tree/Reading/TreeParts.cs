namespace Barnabas.ZooKeeper;

/// <summary>The parts of the tree that <see cref="TreeReader"/> reads.</summary>
[Flags]
public enum TreeParts
{
    None = 0,

    /// <summary>The cluster id, the controller and its epoch, producer ids, features, requests of old tools.</summary>
    Control = 1,

    Brokers = 2,

    /// <summary>Topics, the states of their partitions, and the markers of deletions.</summary>
    Topics = 4,

    /// <summary>Configurations, quotas, credentials, ACLs and tokens.</summary>
    Entities = 8,

    All = Control | Brokers | Topics | Entities,
}
