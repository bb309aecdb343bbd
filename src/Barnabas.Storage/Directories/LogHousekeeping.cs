using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Periodic work for all logs, on one blocking mailbox: flushes, checkpoints, retention, removal of deleted files,
/// expiration of producers, files for the next segments.
/// </summary>
public sealed class LogHousekeeping
{
    private readonly LogDirectories _directories;
    private readonly LogDirectory[] _used;
    private readonly TimeProvider _time;
    private readonly IMailbox _mailbox;
    private readonly Round[] _rounds;
    private readonly WorkItem _start;
    private volatile bool _stopped;

    /// <param name="used">The directories that the node writes to, with that of the metadata log.</param>
    /// <param name="mailbox">A blocking mailbox with one thread, used by nobody else.</param>
    public LogHousekeeping(
        LogDirectories directories,
        IEnumerable<LogDirectory> used,
        TimeProvider time,
        IMailbox mailbox,
        LogHousekeepingIntervals intervals)
    {
        _directories = directories;
        _used = [.. used];
        _time = time;
        _mailbox = mailbox;
        _rounds =
        [
            new Round(this, intervals.ValidatedPositions, static (keeper, now) => keeper.Tick(now)),
            new Round(this, intervals.HighWatermarks, static (keeper, _) => keeper.CheckpointHighWatermarks()),
            new Round(this, intervals.RecoveryPoints, static (keeper, _) => keeper.CheckpointOffsets()),
            new Round(this, intervals.Retention, static (keeper, now) => keeper.DeleteOldSegments(now)),
            new Round(this, intervals.ProducerExpiration, static (keeper, now) => keeper.RemoveExpiredProducers(now)),
        ];
        _start = new Starting(this);
    }

    /// <summary>To be called once. From any thread.</summary>
    public void Start() => _mailbox.Post(_start);

    /// <summary>Writes the epoch of the registered broker to all directories. From any thread.</summary>
    public void RecordBrokerEpoch(long epoch) => _mailbox.Post(new BrokerEpochRecord(this, epoch));

    /// <summary>Does not wait for the current round. From any thread.</summary>
    public void Stop() => _stopped = true;

    private void Tick(long nowMs)
    {
        foreach (LogDirectory directory in _used)
        {
            directory.RemoveDeleted(nowMs);
            List<PartitionLog> changed = directory.TakeChangedLogs();
            PrepareSegments(changed, nowMs);
            Flush(changed, nowMs);
            directory.SyncCreated();
            directory.WriteBrokerEpochAgain();
            directory.WriteValidatedPositions(changed);
            directory.MarkCompacted(changed);
            directory.FindGaps();
            foreach (PartitionLog log in changed)
            {
                if (!DirectoryCheckpoints.IsValidated(log))
                {
                    log.RequestHousekeeping();
                }
            }

            _directories.LimitIndexes(changed);
        }
    }

    /// <summary>Only for the logs that reactors append to.</summary>
    private static void PrepareSegments(List<PartitionLog> changed, long nowMs)
    {
        foreach (PartitionLog log in changed)
        {
            if (log is { OfflineReason: null, Identity.IsFuture: false } && log.Identity.TopicId != Uuid.MetadataTopic)
            {
                SegmentStore segments = log.Contents.Segments;
                segments.Spare.PrepareIfDue(segments.Active, log.Config, nowMs);
            }
        }
    }

    private static void Flush(List<PartitionLog> changed, long nowMs)
    {
        List<PartitionLog> served = changed.FindAll(static log => !log.Identity.IsFuture);
        foreach (PartitionLog log in served)
        {
            // Also if the flush succeeds: the next round starts the clock of flush.ms again.
            if (log.WriteOutSealedSegments() != ErrorCode.None || log.NeedsFlushChecks)
            {
                log.RequestHousekeeping();
            }
        }

        foreach (PartitionLog log in served)
        {
            log.FlushSealedSegments();
            if (log.IsFlushDue(nowMs))
            {
                log.Flush();
            }
        }
    }

    private void CheckpointHighWatermarks()
    {
        foreach (LogDirectory directory in _used)
        {
            // A log that a checkpoint names is taken for durable after a kill.
            directory.SyncCreated();
            directory.CheckpointHighWatermarks();
        }
    }

    private void CheckpointOffsets()
    {
        foreach (LogDirectory directory in _used)
        {
            directory.CheckpointOffsets();
        }

        // Between these counts, the indexes of deleted logs are not subtracted.
        _directories.LimitIndexes();
    }

    private void DeleteOldSegments(long nowMs)
    {
        foreach (LogDirectory directory in _used)
        {
            directory.DeleteOldSegments(nowMs);
        }
    }

    private void RemoveExpiredProducers(long nowMs)
    {
        foreach (LogDirectory directory in _used)
        {
            foreach (PartitionLog log in directory.OpenLogs)
            {
                log.RemoveExpiredProducers(nowMs);
            }
        }
    }

    private sealed class BrokerEpochRecord(LogHousekeeping keeper, long epoch) : WorkItem
    {
        public override void Run()
        {
            foreach (LogDirectory directory in keeper._directories.All)
            {
                directory.WriteBrokerEpoch(epoch);
            }
        }
    }

    private sealed class Starting(LogHousekeeping keeper) : WorkItem
    {
        public override void Run()
        {
            foreach (Round round in keeper._rounds)
            {
                round.ArmAgain();
            }
        }
    }

    private sealed class Round(LogHousekeeping keeper, TimeSpan interval, Action<LogHousekeeping, long> work)
        : TimerItem
    {
        public override void Fire()
        {
            if (!keeper._stopped)
            {
                work(keeper, keeper._time.UnixMilliseconds);
                ArmAgain();
            }
        }

        public void ArmAgain() => keeper._mailbox.Arm(this, interval);
    }
}
