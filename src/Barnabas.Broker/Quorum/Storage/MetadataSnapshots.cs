using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Creates snapshots when enough records were committed since the last one, and then truncates the log. On the quorum's
/// mailbox; only the writing, which takes long, is done on another one, from an immutable image.
/// </summary>
/// <param name="files">The mailbox on which files are written.</param>
/// <param name="onMailbox">Runs an action on the quorum's mailbox; from any thread.</param>
internal sealed class MetadataSnapshots(
    MetadataQuorumOptions options, NodeSeams seams, QuorumReplica replica, IMailbox files, Action<Action> onMailbox)
{
    /// <summary>The interval of retries when the disk is full: a snapshot is large and never urgent.</summary>
    private static readonly TimeSpan FullDiskRetryInterval = TimeSpan.FromMinutes(1);

    private readonly MetadataLog _log = replica.Log;
    // Counts from now, unless there is no snapshot at all.
    private long _sizeAtLast = replica.Log.LatestSnapshot is { EndOffset: > 0 } ? replica.Log.SizeInBytes : 0;
    private long _lastMs = seams.Time.UnixMilliseconds;
    private MonotonicTime _notBefore;
    private bool _isWriting;

    public void BeginIfDue(MonotonicTime now)
    {
        long nowMs = seams.Time.UnixMilliseconds;
        // Kafka counts the bytes of committed records; the growth of the log differs only by batch headers.
        bool isDue = _log.SizeInBytes - _sizeAtLast >= options.SnapshotAfterBytes
            || (options.SnapshotAfter is { } interval && nowMs - _lastMs >= interval.TotalMilliseconds);
        // In the middle of a transaction, the image is not the state at its offset.
        if (!isDue || _isWriting || now < _notBefore || replica.Commits.IsInTransaction
            || replica.CommittedInMemory > replica.HighWatermark)
        {
            return;
        }

        MetadataImage image = replica.Commits.Replay.Image;
        var id = new SnapshotId(image.Offset + 1, image.Epoch);
        if (image.Version is null || (_log.LatestSnapshot is { } latest && id.CompareTo(latest) <= 0))
        {
            return;
        }

        _isWriting = true;
        files.Post(new Writing(this, id, image, replica.Voters.Before(id.EndOffset)));
    }

    private void End(SnapshotId id, bool isWritten)
    {
        _isWriting = false;
        long nowMs = seams.Time.UnixMilliseconds;
        if (!isWritten)
        {
            // Until then the log still contains everything; it is only longer than necessary.
            _notBefore = replica.Now + FullDiskRetryInterval;
            return;
        }

        _log.AddSnapshot(id);
        _lastMs = nowMs;
        _log.Clean(options.Retention, nowMs);
        _sizeAtLast = _log.SizeInBytes;
        replica.Voters.ForgetBefore(_log.StartOffset);
    }

    /// <summary>False if the disk was full.</summary>
    private bool TryWrite(SnapshotId id, MetadataImage image, VoterSet? voters)
    {
        try
        {
            using var writer = SnapshotWriter.Create(
                seams.Disk,
                _log.Directory,
                id.FileName,
                id.Epoch,
                seams.Time.UnixMilliseconds,
                image.TimestampMs,
                (short)(voters is null ? 0 : 1),
                voters);
            foreach (MessageAndVersion record in ImageRecords.Of(image))
            {
                writer.Append(record);
            }

            writer.Freeze();
            return true;
        }
        catch (DiskException full) when (full.IsTransient)
        {
            return false;
        }
    }

    private sealed class Writing(MetadataSnapshots owner, SnapshotId id, MetadataImage image, VoterSet? voters)
        : WorkItem
    {
        public override void Run()
        {
            try
            {
                bool isWritten = owner.TryWrite(id, image, voters);
                owner.Report(() => owner.End(id, isWritten));
            }
            catch (Exception failure) when (failure is not ProcessEndException)
            {
                // Thrown on the mailbox, whose exception handler stops the node.
                owner.Report(() => throw new LogDirectoryException(
                    $"The metadata snapshot {id} cannot be written: {failure.Message}"));
            }
        }
    }

    private void Report(Action end) => onMailbox(end);
}
