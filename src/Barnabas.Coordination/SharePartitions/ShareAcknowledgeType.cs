namespace Barnabas.Coordination;

/// <summary>What a member says about a record that it holds, with the numbers of the protocol.</summary>
public enum ShareAcknowledgeType
{
    /// <summary>There is no record at this offset, or only a transaction marker.</summary>
    Gap = 0,

    Accept = 1,

    /// <summary>To be delivered again, unless the delivery count limit is reached.</summary>
    Release = 2,

    /// <summary>Never to be delivered again.</summary>
    Reject = 3,

    /// <summary>The member needs more time: its lock starts again (KIP-1222).</summary>
    Renew = 4,
}
