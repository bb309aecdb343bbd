using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>One partition of a share fetch, and what was acquired of it.</summary>
internal struct ShareFetchItem
{
    public SessionPartition Entry;

    /// <summary>Null if it cannot be fetched from; <see cref="Error"/> then says why.</summary>
    public LeaderSharePartition? Leader;

    public ErrorCode Error;

    /// <summary>See <see cref="FetchArrival"/>.</summary>
    public Offset LogEnd;

    /// <summary>If it is not empty, this item holds a reference to its file.</summary>
    public FileRegion Region;

    /// <summary>Its part of the acquired ranges of the fetch.</summary>
    public int FirstRange;
    public int RangeCount;

    /// <summary>The last attempt would have had to wait for the device.</summary>
    public bool IsCold;

    public readonly bool IsShown => Region.Count > 0 || Error != ErrorCode.None || Entry.MustRespond;
}
