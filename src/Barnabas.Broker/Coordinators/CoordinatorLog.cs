using System.Collections.Concurrent;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The partitions of a coordinator's topic as its log.</summary>
internal sealed class CoordinatorLog(string topic, LocalTopics topics, LogAppender appender) : ICoordinatorLog
{
    /// <summary>The replicas whose last load has met damage.</summary>
    private readonly ConcurrentDictionary<int, Partition> _damaged = new();

    public bool ChecksCrcs { get; init; } = true;

    /// <summary>Called for a partition that this broker leads in the given epoch but cannot load.</summary>
    public Action<Partition, LeaderEpoch>? Damaged { get; init; }

    /// <summary>The damaged replicas that have handed their partition over. From any thread.</summary>
    public IEnumerable<TopicPartition> DamagedFollowers => _damaged.Values
        .Where(static replica => replica is { IsRetired: false, Leadership.IsLocal: false })
        .Select(static replica => replica.Id);

    public int MaxBatchBytes(int partition) =>
        Find(partition) is { IsOnline: true } found ? found.Log.Config.Append.MaxMessageBytes : 0;

    public bool IsConfirmed(int partition, MonotonicTime now) => Find(partition)?.IsConfirmed(now) ?? false;

    public bool Leads(int partition, LeaderEpoch epoch) => Find(partition) is { } found && Leads(found, epoch);

    public CoordinatorAppend Append(int partition, LeaderEpoch epoch, Span<byte> batch, in TransactionClaim claim) =>
        Append(partition, epoch, batch, claim, needsMinInSync: true);

    public CoordinatorAppend AppendIgnoringMinInSync(int partition, LeaderEpoch epoch, Span<byte> batch) =>
        Append(partition, epoch, batch, default, needsMinInSync: false);

    public CoordinatorRead Read(int partition, LeaderEpoch epoch, Offset from, Span<byte> destination)
    {
        if (Find(partition) is not { } found || found.Leadership.Epoch != epoch)
        {
            return CoordinatorRead.Failed(ErrorCode.NotLeaderOrFollower);
        }

        if (!found.IsOnline)
        {
            return CoordinatorRead.Failed(ErrorCode.KafkaStorageError);
        }

        _damaged.TryRemove(partition, out _);
        PartitionLog log = found.Log;
        Offset start = Offset.Max(from, log.LogStartOffset);
        LogRead read = log.Read(start, destination.Length, log.LogEndOffset, atLeastOneBatch: false);
        if (read.Error != ErrorCode.None)
        {
            return CoordinatorRead.Failed(read.Error);
        }

        int count = 0;
        if (read.HasRegion)
        {
            count = WholeBatches(destination[..Copy(read.Region, destination)]);
        }

        return new CoordinatorRead(ErrorCode.None, count, read.FirstBatchSize, log.LogEndOffset, log.HighWatermark);
    }

    public bool DeleteBefore(int partition, LeaderEpoch epoch, Offset offset) =>
        Find(partition) is { } found && Leads(found, epoch) && found.DeleteRecords(offset, out _) == ErrorCode.None;

    public void OnDamaged(int partition, LeaderEpoch epoch)
    {
        if (Find(partition) is { } found)
        {
            _damaged[partition] = found;
            Damaged?.Invoke(found, epoch);
        }
    }

    private static bool Leads(Partition partition, LeaderEpoch epoch) =>
        partition.Leadership is { IsLocal: true } leadership && leadership.Epoch == epoch;

    private static int Copy(FileRegion region, Span<byte> destination)
    {
        try
        {
            return region.File.File.Read(destination[..region.Count], region.Position);
        }
        finally
        {
            region.File.Release();
        }
    }

    private static int WholeBatches(ReadOnlySpan<byte> bytes)
    {
        int at = 0;
        while (RecordBatch.Probe(bytes[at..], out int size) == BatchFrame.Whole)
        {
            at += size;
        }

        return at;
    }

    private CoordinatorAppend Append(
        int partition, LeaderEpoch epoch, Span<byte> batch, in TransactionClaim claim, bool needsMinInSync)
    {
        if (Find(partition) is not { } found)
        {
            return CoordinatorAppend.Failed(ErrorCode.NotLeaderOrFollower);
        }

        AppendResult result = appender.AppendFromCoordinator(found, batch, epoch, claim, needsMinInSync);
        if (result.Error != ErrorCode.None)
        {
            return CoordinatorAppend.Failed(result.Error);
        }

        // Read first: otherwise it could be that of the next leader, which may have replaced the record.
        Offset highWatermark = found.Log.HighWatermark;
        return new CoordinatorAppend(
            ErrorCode.None, result.BaseOffset, Leads(found, epoch) ? highWatermark : Offset.None);
    }

    private Partition? Find(int partition) => topics.Find(new TopicPartition(topic, partition));
}
