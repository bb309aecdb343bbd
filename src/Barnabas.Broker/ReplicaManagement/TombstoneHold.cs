using System.Runtime.CompilerServices;

using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Tells the cleaner which expired tombstones and transaction markers it may remove (I-63): none while an assigned
/// replica is out of sync. That replica has the records that they cancel, and would serve them as the leader. From the
/// cleaner's threads.
/// </summary>
/// <remarks>
/// Followers hold them too, because any of them may be the leader when the replica returns. Nothing is stored: every
/// broker decides by the in-sync replicas in the metadata, also under a leader of Apache Kafka. The offset that the
/// absent replica had reached would not do, because it may have lost its last records with the power.
/// </remarks>
internal sealed class TombstoneHold(
    LocalTopics topics, IMetadataSource source, TimeProvider time, IBrokerEvents events)
{
    /// <summary>A follower whose metadata are older than this may have missed that a replica left.</summary>
    private static readonly TimeSpan MetadataAgeMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly ConditionalWeakTable<PartitionLog, Followed> _followed = [];
    private readonly Dictionary<BrokerId, MonotonicTime> _warned = [];

    /// <summary>The offset below which all replicas have the log; zero while one is out of sync.</summary>
    public Offset ReplicatedTo(PartitionLog log)
    {
        // In this order: replicas that are in sync have everything below an earlier high watermark.
        Offset highWatermark = log.HighWatermark;
        if (topics.Find(log.Partition) is not { } partition)
        {
            return Offset.Zero;
        }

        PartitionLeadership leadership = partition.Leadership;
        if (leadership.IsLocal || leadership.Replicas.Length == 1)
        {
            return leadership.InSyncReplicas.Length == leadership.Replicas.Length ? highWatermark : Offset.Zero;
        }

        lock (_lock)
        {
            return AsFollower(partition, _followed.GetOrCreateValue(log), highWatermark);
        }
    }

    /// <summary>Warns the operator, once per hour for each broker, if its absence has held a compaction back.</summary>
    public void OnCompacted(CompactionReport report)
    {
        if (report.RecordsHeld == 0 || topics.Find(report.Partition)?.Leadership is not { IsLocal: true } leadership)
        {
            return;
        }

        foreach (BrokerId absent in leadership.Replicas.Except(leadership.InSyncReplicas).Where(IsWarningDue))
        {
            events.ClusterImpaired(
                $"Compaction keeps {report.RecordsHeld} expired tombstones and transaction markers of "
                + $"{report.Partition}, because its replica on broker {absent} is not in sync; so it does for all "
                + "such partitions. Bring that broker back, or move its replicas with 'barnabas reassign-partitions'");
        }
    }

    /// <summary>
    /// The leader may have dropped a replica and raised the high watermark before the metadata here show it. So a high
    /// watermark counts only when metadata from after it still have all replicas in sync.
    /// </summary>
    private Offset AsFollower(Partition partition, Followed followed, Offset highWatermark)
    {
        MonotonicTime now = time.Monotonic;
        if (source.CommittedAsOf is not { } asOf
            || now - asOf > MetadataAgeMax
            || source.CommittedImage.FindPartition(new TopicIdPartition(partition.TopicId, partition.Id.Partition))
                is not { } state
            || state.Isr.Length < state.Replicas.Length)
        {
            return Offset.Zero;
        }

        if (followed.PartitionEpoch != state.PartitionEpoch)
        {
            (followed.PartitionEpoch, followed.Confirmed) = (state.PartitionEpoch, Offset.Zero);
            followed.Pending = (highWatermark, now);
        }
        else if (followed.Pending.At <= asOf)
        {
            followed.Confirmed = followed.Pending.HighWatermark;
            followed.Pending = (highWatermark, now);
        }

        return followed.Confirmed;
    }

    private bool IsWarningDue(BrokerId absent)
    {
        lock (_lock)
        {
            MonotonicTime now = time.Monotonic;
            if (_warned.TryGetValue(absent, out MonotonicTime last) && now - last < WarningInterval)
            {
                return false;
            }

            _warned[absent] = now;
            return true;
        }
    }

    private sealed class Followed
    {
        public int PartitionEpoch { get; set; } = -1;

        public (Offset HighWatermark, MonotonicTime At) Pending { get; set; }

        public Offset Confirmed { get; set; }
    }
}
