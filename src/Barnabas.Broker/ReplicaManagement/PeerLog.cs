namespace Barnabas.Broker;

/// <summary>How the log of another replica compares with the records that are left of an offline log.</summary>
internal enum PeerLog
{
    /// <summary>The other broker has not answered yet, or has no such replica open.</summary>
    Unknown,

    /// <summary>The last request got no response.</summary>
    Unreachable,

    /// <summary>The other replica is offline too.</summary>
    Offline,

    /// <summary>This broker is not authorized to read the topic.</summary>
    Refused,

    /// <summary>It lacks records that are committed here, and has no later leader epoch.</summary>
    Behind,

    /// <summary>It lacks only records that may be uncommitted.</summary>
    Shorter,

    /// <summary>One of them has replaced committed records of the other, or the offline log has no epochs.</summary>
    Conflicting,

    /// <summary>It has all of these records, or a later leader has replaced only uncommitted ones.</summary>
    Sufficient,
}
