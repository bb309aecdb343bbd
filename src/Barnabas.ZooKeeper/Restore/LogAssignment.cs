namespace Barnabas.ZooKeeper;

/// <summary>What the tree says about a broker's log from before a <see cref="Resumption"/>.</summary>
public enum LogAssignment
{
    /// <summary>It was assigned all along, or its topic id keeps it apart from the topics of the tree.</summary>
    Unaffected,

    /// <summary>The tree has its topic, but does not assign the partition to the broker.</summary>
    Unassigned,

    /// <summary>A later reassignment adds the broker.</summary>
    Reassigned,

    /// <summary>The partition was added later.</summary>
    Recreated,
}
