namespace Barnabas.Cli;

internal enum RolloutAction
{
    Done,
    Wait,

    /// <summary>Raises the replicas of the pool so that it has a pod with the ordinal.</summary>
    Grow,

    /// <summary>Restarts a pod that does not serve.</summary>
    Delete,

    /// <summary>Restarts a pod that serves.</summary>
    Evict,

    /// <summary>Moves the replicas off all brokers that are no longer wanted.</summary>
    Drain,

    /// <summary>Takes away the last pod of the pool.</summary>
    Shrink,

    /// <summary>Removes a stopped node from the voters and the brokers.</summary>
    Unregister,

    /// <summary>Adds the replicas that the <see cref="ReplicationGoal"/> asks for.</summary>
    Replicate,

    /// <summary>Sets the minimums of in-sync replicas for that goal, and records that it is reached.</summary>
    Settle,

    /// <summary>Gives new brokers their share, and makes their claims members.</summary>
    Admit,
}
