namespace Barnabas.Coordination;

/// <summary>
/// How far a member has progressed towards its target assignment. The numbers are those in the records of consumer and
/// share groups.
/// </summary>
internal enum MemberState : sbyte
{
    /// <summary>The member has all partitions of its target assignment.</summary>
    Stable = 0,

    /// <summary>The member must give up partitions before it can move to the next epoch.</summary>
    UnrevokedPartitions = 1,

    /// <summary>The member is in its epoch, but others have not given up some of its partitions yet.</summary>
    UnreleasedPartitions = 2,

    /// <summary>Written by a newer version. The member must rejoin.</summary>
    Unknown = 127,
}
