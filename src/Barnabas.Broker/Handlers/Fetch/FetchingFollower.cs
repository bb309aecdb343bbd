using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>The follower that sent a fetch.</summary>
/// <param name="BrokerEpoch">
/// The epoch of its registration; <see cref="BrokerStandings.UnknownEpoch"/> if the request does not contain it.
/// </param>
/// <param name="Quota">The quota for what throttled partitions send to followers (KIP-73).</param>
internal readonly record struct FetchingFollower(
    BrokerId Id, long BrokerEpoch, IsrChanges Changes, TransferQuota Quota)
{
    /// <summary>
    /// False if this follower must wait for records, because others have used up the quota. Those that are in sync
    /// never wait.
    /// </summary>
    public bool MayHaveRecords(Partition partition, MonotonicTime now) =>
        !IsThrottled(partition) || !Quota.IsExceeded(now);

    public bool IsThrottled(Partition? partition) =>
        partition is { IsThrottledAsLeader: true } && !partition.Leadership.InSyncReplicas.Contains(Id);

    public void OnSent(ReadOnlySpan<FetchItem> items, MonotonicTime now)
    {
        long bytes = 0;
        long bytesInSync = 0;
        foreach (ref readonly FetchItem item in items)
        {
            if (item.Partition is { IsThrottledAsLeader: true } partition)
            {
                (partition.Leadership.InSyncReplicas.Contains(Id) ? ref bytesInSync : ref bytes) += item.Region.Count;
            }
        }

        Quota.Record(bytes, now);
        Quota.Record(bytesInSync, now, isHeldBack: false);
    }

    /// <summary>
    /// Reports the follower's position to the partition. After an error the follower gets no records.
    /// </summary>
    public ErrorCode UpdateFetchState(Partition partition, Offset fetchOffset, Offset logStartOffset, MonotonicTime now)
    {
        FollowerFetch fetch = new(Id, BrokerEpoch, fetchOffset, logStartOffset, now);
        ErrorCode error = partition.Leader.OnFollowerFetch(fetch, out IsrProposal? proposal);
        if (proposal is not null)
        {
            Changes.Add(partition, proposal);
        }

        return error;
    }
}
