using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Uploads the segments of a partition during one leadership, one at a time: checks it, records the start, copies,
/// confirms the store, records the finish. Each copy has its own id, so that a late write cannot replace a verified
/// object. On the tiering mailbox.
/// </summary>
internal sealed class SegmentCopier(
    TieringContext context,
    RemoteMetadataTopic metadata,
    StoreGuard guard,
    RemoteWorkers workers,
    TieredLeadership leadership)
{
    private const string CopiedIn =
        "If a file was copied in before the first local segment, stop the node, move that file out again and keep it";

    private const string UploadedAdvice =
        $" here, but they were uploaded. {CopiedIn}. Otherwise put the files back, or let a complete replica lead. "
        + "Neither delete records nor accept the gap: that would destroy the uploaded records";

    private const string LostAdvice =
        $". Put the files back, or let a complete replica lead. {CopiedIn}. If the topic was compacted earlier, "
        + "nothing may be lost: see 'Deleted segment files' in the manual. The last resort is delete-records, which "
        + "deletes all records below its offset, on all replicas, in remote storage and in the backup";

    /// <summary>A write that has timed out may still arrive, and would then be left behind.</summary>
    private static readonly TimeSpan RemovalDelay = TimeSpan.FromSeconds(30);

    private readonly RemoteRetry _retry =
        new(context, "upload", leadership.Partition.Id, RemoteCount.RemoteCopyErrors);

    private RemoteSegment? _segment;
    private Stage _stage;

    private enum Stage
    {
        Chosen,
        Checked,
        Started,

        /// <summary>Its finish may have been recorded, so it must be neither written again nor removed.</summary>
        Verified,
    }

    public string? Problem => _retry.Problem;

    public void Run()
    {
        if (!_retry.MayBegin || leadership.Segments is not { } segments)
        {
            return;
        }

        PartitionLog log = leadership.Partition.Log;
        log.Local.SetCopied(RemoteLineage.Of(segments, log).CopiedFrom(log.Local.Start));
        if (!leadership.MayCopy || log.Local.CopiedEnd >= log.ActiveSegmentBase)
        {
            Abandon(segments);
            _retry.End(null);
        }
        else if (context is { StoreStatus: StoreStatus.Confirmed, IsStoreStatusStale: false }
            && !context.CopyQuota.IsExceeded(context.Now))
        {
            SealedSegment? next = null;
            _retry.Begin();
            workers.Run(() => next = log.Local.FindUncopied(context.NowMs), _retry.Then(() => Begin(segments, next)));
        }
    }

    private void Begin(RemoteSegments segments, SealedSegment? local)
    {
        if (local is null || !leadership.MayCopy || context.CopyQuota.IsExceeded(context.Now))
        {
            _retry.End(null);
            return;
        }

        if (local.ListEpochs() is not [_, ..] epochs)
        {
            _retry.End($"segment {local.Start} has records without a leader epoch, from before Kafka 0.11");
            return;
        }

        if (_stage == Stage.Started
            || (_segment?.Start, _segment?.End, _segment?.Size) != (local.Start, local.End, local.Size))
        {
            Abandon(segments);
        }

        _segment ??= new(
            Uuid.Random(context.Seams.Entropy), local.Start, local.End, local.Size, local.MaxTimestamp, [.. epochs])
        {
            MayHaveAborts = local.HasAborts,
            CustomMetadata = TransactionIndexSize.Encode(context.Store.Objects, local.TransactionIndexBytes),
        };
        context.CopyQuota.Record(_stage == Stage.Verified ? 0 : local.Size, context.Now);
        Continue(segments, local, _segment, _stage);
    }

    private void Continue(RemoteSegments segments, SealedSegment local, RemoteSegment segment, Stage reached)
    {
        // After the leadership the file may have been truncated and written again.
        if (!leadership.MayCopy)
        {
            Abandon(segments);
            _retry.End(null);
            return;
        }

        _stage = reached;
        Action<string?> next = _retry.Then(() => Continue(segments, local, segment, reached + 1));
        switch (reached)
        {
            case Stage.Chosen:
                workers.Run(() => Check(segments, local), next);
                break;
            case Stage.Checked:
                metadata.Publish(segments, [segment], RemoteSegmentState.CopyStarted, next);
                break;
            case Stage.Started:
                context.Counters.Add(segments.Topic, RemoteCount.RemoteCopyRequests);
                workers.Run(
                    () => Upload(segments.Locate(segment), segment, local), _retry.Then(() => guard.Confirm(next)));
                break;
            default:
                metadata.Publish(segments, [segment], RemoteSegmentState.CopyFinished, _retry.Then(() =>
                {
                    context.Counters.Add(segments.Topic, RemoteCount.RemoteCopyBytes, segment.Size);
                    Abandon(segments);
                    _retry.End(null);
                    Run();
                }));
                break;
        }
    }

    /// <summary>Forgets the upload. If its removal fails, a leader finds it as an orphan.</summary>
    private void Abandon(RemoteSegments segments)
    {
        if (_segment is { } segment && _stage is Stage.Checked or Stage.Started)
        {
            SegmentDeleter deleter = new(context, metadata, workers, leadership.Partition.Id);
            context.Mailbox.Arm(new ActionTimer(() => deleter.Run(segments, [segment])), RemovalDelay);
        }

        (_segment, _stage) = (null, Stage.Chosen);
    }

    private void Check(RemoteSegments segments, SealedSegment local)
    {
        if (_retry.Problem is not null)
        {
            // So that an outage neither adds metadata nor reads the segment again and again.
            context.Store.Objects.Probe();
        }

        if (local.FindDamage(out Offset? missingFrom) is { } damage)
        {
            bool isUploaded = missingFrom is { } from
                && RemoteLineage.Of(segments, leadership.Partition.Log).CopiedFrom(from).End >= local.End;
            throw new StoreException(StoreError.SourceUnreadable, damage + (isUploaded ? UploadedAdvice : LostAdvice));
        }
    }

    private void Upload(StoredSegment stored, RemoteSegment segment, SealedSegment local)
    {
        local.RequirePresent();
        (byte[] offsets, byte[] times, byte[] aborted) = local.ReadIndexes();
        byte[] producers = local.ReadProducers();
        SharedDiskFile file = local.AcquireFile();
        try
        {
            local.RequirePresent();
            context.Store.Copy(new SegmentUpload(stored, new ObjectContent(file.File, segment.Size))
            {
                OffsetIndex = offsets,
                TimeIndex = times,
                TransactionIndex = aborted,
                ProducerSnapshot = producers,
                LeaderEpochCheckpoint = local.FormatEpochs(),
                EndOffset = segment.End.Value - 1,
                MaxTimestampMs = segment.MaxTimestamp,
                BrokerId = context.Cluster.Self.Value,
                EventTimestampMs = context.NowMs,
                LeaderEpochs = [.. segment.Epochs.Select(static epoch => (epoch.Epoch.Value, epoch.StartOffset.Value))],
            });
        }
        finally
        {
            file.Release();
        }
    }
}
