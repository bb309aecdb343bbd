namespace Barnabas.Broker;

/// <summary>How the log of another replica compares with the records that are left of an offline log.</summary>
internal enum PeerLog
{
    /// <summary>The other broker has not answered yet.</summary>
    Unknown,

    /// <summary>The other replica is offline too.</summary>
    Offline,

    /// <summary>This broker is not authorized to read the topic.</summary>
    Refused,

    /// <summary>It ends earlier, or in an earlier leader epoch.</summary>
    Behind,

    /// <summary>It has a later leader epoch, and lacks records that are committed here.</summary>
    Conflicting,

    /// <summary>It has all of these records, or a later leader has replaced only uncommitted ones.</summary>
    Sufficient,
}
