namespace Barnabas.ZooKeeper;

/// <summary>What the tree says about a broker's log from before a <see cref="Resumption"/>.</summary>
public enum LogAssignment
{
    /// <summary>It may still be needed, or its topic id keeps it apart from the topics of the tree.</summary>
    Unaffected,

    /// <summary>The tree has its topic, but does not assign the partition to the broker.</summary>
    Unassigned,

    /// <summary>A later reassignment adds the broker, which is not in sync yet.</summary>
    Reassigned,

    /// <summary>The partition was begun later, and the broker is not in sync.</summary>
    Recreated,
}
