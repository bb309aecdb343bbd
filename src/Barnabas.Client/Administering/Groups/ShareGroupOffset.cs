using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The progress of a share group (KIP-932) in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="StartOffset">
/// The share-partition start offset: the first offset not yet fully processed. <see cref="Offset.None"/> if there is
/// none.
/// </param>
/// <param name="Lag">The number of records that remain to be processed; -1 if unknown.</param>
/// <param name="Error"><see cref="ErrorCode.None"/> on success.</param>
public readonly record struct ShareGroupOffset(TopicPartition Partition, Offset StartOffset, long Lag, ErrorCode Error)
{
    /// <summary>The leader epoch of the partition that was stored with the start offset; null if unknown.</summary>
    public LeaderEpoch? LeaderEpoch { get; init; }
}
