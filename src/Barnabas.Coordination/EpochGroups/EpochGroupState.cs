namespace Barnabas.Coordination;

/// <summary>The state of a consumer, share or streams group, with the names that clients see.</summary>
public enum EpochGroupState
{
    /// <summary>There are no members.</summary>
    Empty,

    /// <summary>The target assignment for the latest change was not computed yet.</summary>
    Assigning,

    /// <summary>Members are moving to their target assignments.</summary>
    Reconciling,

    /// <summary>All members have their target assignments.</summary>
    Stable,

    /// <summary>The group does not exist.</summary>
    Dead,

    /// <summary>The topics of a streams group do not fit its topology yet.</summary>
    NotReady,
}
