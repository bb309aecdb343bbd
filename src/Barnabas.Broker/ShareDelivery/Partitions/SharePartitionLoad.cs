using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// One attempt to read the state of a share partition. If it has no start offset yet, one is chosen by
/// <c>share.auto.offset.reset</c>.
/// </summary>
/// <param name="done">Called once, on any thread; with the share partition unless the result has an error.</param>
internal sealed class SharePartitionLoad(
    SharePartitionContext context,
    SharePartitionKey key,
    Partition partition,
    Action<ShareStateResult, SharePartition?> done)
{
    public void Start(LeaderEpoch epoch) => ReadState(context, key, partition, epoch, OnRead);

    /// <summary>
    /// Reads the state, and tells the coordinator which log it is for. The coordinator discards what it has stored
    /// about records that this log does not have (I-140).
    /// </summary>
    public static void ReadState(
        SharePartitionContext context,
        SharePartitionKey key,
        Partition partition,
        LeaderEpoch epoch,
        Action<ShareStateResult> done)
    {
        // The end first: if the epochs then lack the leader's, it had appended nothing.
        long end = partition.Log.LogEndOffset.Value;
        List<LogEpoch> epochs = [];
        foreach (EpochEntry entry in partition.Log.LeaderEpochs.Entries)
        {
            epochs.Add(new LogEpoch(entry.Epoch.Value, entry.StartOffset.Value));
        }

        if (epochs is not [.., var last] || last.Epoch != epoch.Value)
        {
            epochs.Add(new LogEpoch(epoch.Value, end));
        }

        if (partition.Leadership.Epoch != epoch || LogHistory.Of(epochs) is not { } history)
        {
            done(new ShareStateResult(ErrorCode.UnknownLeaderEpoch, "The leader epoch has changed."));
            return;
        }

        context.Persister.Read(key, history, state =>
        {
            if (state.TruncatedAt >= 0)
            {
                context.Counters.Add(ShareCount.Truncations);
                context.Log.Loss(
                    key.GroupId,
                    partition.Id,
                    $"the log has lost the records from offset {state.TruncatedAt} on, which the group had reached. "
                    + "The records that now have these offsets will be delivered.");
            }

            done(state);
        });
    }

    /// <summary>The group coordinator does not initialize a state again that was lost.</summary>
    public static void ReportFailure(ShareDeliveryLog log, string group, Partition partition, ShareStateResult state)
    {
        string remedy = "";
        if (state.Error == ErrorCode.InvalidRequest)
        {
            log.Stalls.OnStateMissing(group, partition);
            remedy = " If this lasts, the state was lost: stop the members, and choose where they continue with "
                + "'barnabas share-groups --reset-offsets'.";
        }

        log.Problem(group, partition.Id, $"its state cannot be read: {state.Error}. {state.Message}{remedy}");
    }

    private void OnRead(ShareStateResult state)
    {
        if (state.Error != ErrorCode.None)
        {
            done(state, null);
        }
        else if (state.StartOffset >= 0)
        {
            SharePartitionConfig config = context.Configs.Of(key.GroupId).Partitions;
            done(state, new SharePartition(config, state.StartOffset, isStored: true, state.Batches) { Lost = OnLost });
        }
        else
        {
            context.ColdReads.Post(new ActionItem(() => Reset(state)));
        }
    }

    private void OnLost(ShareLoss loss, long count) => context.Log.Losses.Add(
        key.GroupId,
        partition.Id,
        loss switch
        {
            ShareLoss.Undeliverable => GroupReasonCodes.RecordsUndeliverable,
            ShareLoss.Rejected => GroupReasonCodes.RecordsRejected,
            ShareLoss.Missing => GroupReasonCodes.RecordsMissing,
            _ => GroupReasonCodes.RecordsDeleted,
        },
        count);

    private void Reset(ShareStateResult state)
    {
        ShareDeliveryConfig config = context.Configs.Of(key.GroupId);
        FindStart(config.OffsetReset, (error, start) => Begin(state, config, error, start));
    }

    private void Begin(ShareStateResult state, ShareDeliveryConfig config, ErrorCode error, Offset start)
    {
        if (error == ErrorCode.None)
        {
            long skipped = start.Value - partition.Log.LogStartOffset.Value;
            context.Log.Losses.Add(key.GroupId, partition.Id, GroupReasonCodes.RecordsSkipped, skipped);
            done(state, new SharePartition(config.Partitions, start.Value, isStored: false, []) { Lost = OnLost });
        }
        else
        {
            done(new ShareStateResult(error, "The start offset cannot be determined yet."), null);
        }
    }

    private void FindStart(string reset, Action<ErrorCode, Offset> whenFound)
    {
        PartitionLog log = partition.Log;
        if (reset == "earliest" || !partition.Leader.IsHighWatermarkKnown)
        {
            whenFound(reset == "earliest" ? ErrorCode.None : ErrorCode.OffsetNotAvailable, log.LogStartOffset);
            return;
        }

        Offset end = log.HighWatermark;
        if (OffsetResetDuration.MillisecondsOf(reset) is not { } age)
        {
            whenFound(ErrorCode.None, end);
            return;
        }

        long timestamp = Math.Max(0, context.Time.UnixMilliseconds - age);
        TimestampOffset local = log.FindOffsetByTimestamp(timestamp);
        if (log.Local.HasRemotePrefix)
        {
            partition.Remote.FindOffset(partition, timestamp, timeoutMs: 0, OnFound);
        }
        else
        {
            OnFound(local);
        }

        void OnFound(TimestampOffset found) =>
            whenFound(found.Error, found.Offset == Offset.None ? end : Offset.Min(found.Offset, end));
    }
}
