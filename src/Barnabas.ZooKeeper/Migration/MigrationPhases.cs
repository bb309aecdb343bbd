namespace Barnabas.ZooKeeper;

/// <summary>The names of the phases in logs and in the output of <c>barnabas migration</c>.</summary>
public static class MigrationPhases
{
    public const string NotMigrating = "not-migrating";

    /// <summary>Before the copy: for brokers, or for something to be repaired.</summary>
    public const string Waiting = "waiting";

    public const string Copying = "copying";

    /// <summary>A new leader, or one whose write has failed, brings ZooKeeper up to date.</summary>
    public const string Synchronizing = "synchronizing";

    public const string DualWrite = "dual-write";

    /// <summary>After the copy: the quorum cannot or must not write to ZooKeeper.</summary>
    public const string Blocked = "blocked";

    public const string RollingBack = "rolling-back";

    public const string RolledBack = "rolled-back";

    public const string Finalized = "finalized";
}
