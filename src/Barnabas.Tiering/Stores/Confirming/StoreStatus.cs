namespace Barnabas.Tiering;

/// <summary>Whether the store that a broker sees is that of its cluster.</summary>
public enum StoreStatus
{
    /// <summary>It was not checked yet, or does not answer since the start.</summary>
    Unknown,

    /// <summary>Only this status allows uploads, and the deletion of local segments.</summary>
    Confirmed,

    /// <summary>The brokers share it, but it lacks the remote segments. Expired ones may be deleted.</summary>
    Incomplete,

    /// <summary>Nothing shows that other brokers use it.</summary>
    Unshared,
}
