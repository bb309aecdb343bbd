using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>The result of an attempt to acquire records.</summary>
/// <param name="Region">The whole batches with the acquired records. If it is not empty, the caller owns it.</param>
/// <param name="Count">The number of acquired offsets.</param>
/// <param name="IsCold">Nothing was acquired, because the log is not in memory.</param>
internal readonly record struct ShareRead(
    ErrorCode Error = ErrorCode.None, FileRegion Region = default, long Count = 0, bool IsCold = false)
{
    /// <summary>Set if nothing was acquired because the records are in remote storage.</summary>
    public RemoteFetchState Remote { get; init; }

    /// <summary>There are records, which can be acquired after a write that should end soon.</summary>
    public bool AwaitsProof { get; init; }
}
