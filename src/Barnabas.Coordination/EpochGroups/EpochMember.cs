namespace Barnabas.Coordination;

/// <summary>
/// The state of a member of an <see cref="EpochGroup"/>. Immutable: changes are written to the log, with one record for
/// what the member has sent and one for its assignment, and replace it when they are replayed.
/// </summary>
internal abstract record EpochMember(string Id)
{
    /// <summary>The epoch with which a member joins.</summary>
    public const int JoinEpoch = 0;

    /// <summary>The epoch with which a member leaves.</summary>
    public const int LeaveEpoch = -1;

    /// <summary>The epoch of an absent static member, which keeps its assignment.</summary>
    public const int AwayEpoch = -2;

    /// <summary>The instance id of a static member; null for a dynamic one.</summary>
    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    /// <summary>How long the member may take to give up a part of its assignment, in milliseconds.</summary>
    public int RebalanceTimeoutMs { get; init; } = -1;

    /// <summary>The epoch that the member must send; 0 if it has none yet.</summary>
    public int Epoch { get; init; }

    /// <summary>Also accepted, because the response with the latest epoch may have been lost.</summary>
    public int PreviousEpoch { get; init; }

    public MemberState State { get; init; }

    /// <summary>Only a member with the classic protocol chooses its session timeout; null for all others.</summary>
    public virtual int? ClassicSessionTimeoutMs => null;

    public bool IsClassic => ClassicSessionTimeoutMs is not null;

    /// <summary>The memory that the member needs, rounded up.</summary>
    public abstract long Bytes { get; }

    public bool IsReconciledTo(int assignmentEpoch) => State == MemberState.Stable && Epoch == assignmentEpoch;
}
