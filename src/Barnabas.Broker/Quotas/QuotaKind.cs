namespace Barnabas.Broker;

/// <summary>What quotas limit, per second.</summary>
public enum QuotaKind
{
    /// <summary>Bytes of Produce requests.</summary>
    Produce,

    /// <summary>Bytes of records in Fetch responses.</summary>
    Fetch,

    /// <summary>Percent of one thread's time.</summary>
    RequestTime,

    /// <summary>Partitions that the controller creates and deletes (KIP-599).</summary>
    ControllerMutation,

    /// <summary>New connections of an address (KIP-612).</summary>
    Connection,
}
