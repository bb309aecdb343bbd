namespace Barnabas.Coordination;

/// <summary>What a member of an <see cref="EpochGroup"/> must do in time. Otherwise it is removed.</summary>
internal enum MemberTimerKind
{
    /// <summary>Send a heartbeat.</summary>
    Session,

    /// <summary>Give up revoked partitions.</summary>
    Revocation,

    /// <summary>Rejoin, with the classic protocol.</summary>
    Join,

    /// <summary>Fetch its assignment, with the classic protocol.</summary>
    Sync,
}
