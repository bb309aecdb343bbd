namespace Barnabas.Coordination;

/// <summary>The state of a record in a share partition, with the numbers that are stored and sent.</summary>
public enum DeliveryState
{
    Available = 0,

    /// <summary>Held by a member. Known only to the leader of the partition, and never stored.</summary>
    Acquired = 1,

    Acknowledged = 2,

    /// <summary>On its way to the dead-letter topic (KIP-1191).</summary>
    Archiving = 3,

    Archived = 4,
}
