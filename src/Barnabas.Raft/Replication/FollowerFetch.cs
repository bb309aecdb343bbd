using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>The state of a follower: what it fetches next, and what the last response requires.</summary>
internal sealed class FollowerFetch(IQuorumLog log)
{
    private long _leaderHighWatermark = -1;
    private bool _isChecked;
    private bool _isComparing;

    /// <summary>
    /// True if the leader must first show that it has <see cref="IQuorumLog.Applied"/>. Raft compares logs by epoch and
    /// offset, which only works as long as no majority has lost its disks.
    /// </summary>
    public bool MustCheck => !_isChecked && log.Applied.EndOffset > 1;

    /// <summary>How the last response contradicts committed records of this replica; null if it does not.</summary>
    public string? Contradiction { get; private set; }

    /// <summary>
    /// True if the log contains everything that was committed according to the leader's last response.
    /// </summary>
    public bool HasCaughtUp => _leaderHighWatermark >= 0 && HighWatermark >= _leaderHighWatermark;

    /// <summary>The snapshot that is being fetched; null if records are.</summary>
    public SnapshotId? Snapshot { get; private set; }

    /// <summary>The driver is still processing the last response.</summary>
    public bool IsTakingPayload { get; private set; }

    /// <summary>The last response requires a truncation to this offset.</summary>
    public long? TruncateTo { get; private set; }

    /// <summary>When the next fetch may be sent; null for immediately.</summary>
    public MonotonicTime? NotBefore { get; private set; }

    /// <summary>The end of the committed records in this log; -1 if unknown.</summary>
    public long HighWatermark { get; private set; } = -1;

    public void Reset()
    {
        Snapshot = null;
        IsTakingPayload = false;
        TruncateTo = null;
        NotBefore = null;
        HighWatermark = -1;
        _leaderHighWatermark = -1;
        _isChecked = false;
    }

    /// <summary>The next response may come from another process, with another disk.</summary>
    public void OnContactLost() => _isChecked = false;

    public void Pause(MonotonicTime until)
    {
        IsTakingPayload = false;
        NotBefore = until;
    }

    /// <summary>
    /// Processes a response of the leader. Returns false if it was an error, which only shows that the leader is alive.
    /// </summary>
    /// <param name="committed">The high watermark; records below it are never truncated (I-43).</param>
    public bool Take(QuorumReply reply, long committed)
    {
        TruncateTo = null;
        _isComparing = false;
        committed = Math.Max(committed, log.LatestSnapshot?.EndOffset ?? 0);
        if (reply.Error == ErrorCode.SnapshotNotFound)
        {
            // The leader has a newer one now.
            Snapshot = null;
            return true;
        }

        if (reply.Error != ErrorCode.None)
        {
            return false;
        }

        NotBefore = null;
        _isChecked = true;
        if (reply.Diverging is { } diverging)
        {
            // The common prefix ends at the lower one of the two ends of that epoch.
            LogPosition own = log.EndOfEpoch(diverging.Epoch);
            long end = own.Epoch == diverging.Epoch ? Math.Min(own.EndOffset, diverging.EndOffset) : own.EndOffset;
            if (Math.Min(end, diverging.EndOffset) < committed)
            {
                Contradiction = $"the logs diverge before offset {committed}, up to which this one is committed";
            }
            else
            {
                TruncateTo = end;
            }
        }
        else if (reply.Snapshot is { } snapshot)
        {
            if (snapshot.EndOffset < committed)
            {
                Contradiction = $"the leader would replace {committed} committed records by a snapshot of "
                    + $"{snapshot.EndOffset}";
            }

            Snapshot = snapshot;
        }
        else
        {
            _leaderHighWatermark = reply.HighWatermark;
            IsTakingPayload = reply.HasPayload;
            if (!reply.HasPayload && Snapshot is null)
            {
                Advance();
            }
        }

        return true;
    }

    /// <summary>Processes the response to a check, like <see cref="Take"/>.</summary>
    /// <param name="retryAt">When to ask again if the leader could not read its log.</param>
    public bool TakeCheck(QuorumReply reply, MonotonicTime retryAt)
    {
        TruncateTo = null;
        if (reply.Error != ErrorCode.None)
        {
            return false;
        }

        LogPosition applied = log.Applied;
        bool isMissing = reply.Diverging is not null
            || (reply.HighWatermark >= 0 && reply.HighWatermark < applied.EndOffset)
            || (reply.Snapshot is { } snapshot && Excludes(snapshot, applied));
        if (isMissing)
        {
            Contradiction = $"the leader lacks the record at offset {applied.EndOffset - 1} of epoch {applied.Epoch}";
            return true;
        }

        // If the record is only in a snapshot, the driver compares the states, should it have to fetch that.
        _isChecked = reply.Snapshot is not null;
        IsTakingPayload = _isComparing = reply.HasPayload && !_isChecked;
        NotBefore = _isChecked || _isComparing ? null : retryAt;
        return true;
    }

    /// <param name="snapshot">The snapshot that has replaced the log; null for records or a part of a snapshot.</param>
    public void OnPayloadTaken(SnapshotId? snapshot)
    {
        IsTakingPayload = false;
        if (_isComparing)
        {
            _isChecked = true;
        }
        else if (snapshot is { } whole)
        {
            Snapshot = null;
            HighWatermark = Math.Max(HighWatermark, whole.EndOffset);
        }
        else if (Snapshot is null)
        {
            Advance();
        }
    }

    /// <summary>True if a log that has the record would not answer its check with this snapshot.</summary>
    private static bool Excludes(SnapshotId snapshot, LogPosition applied) =>
        (snapshot.EndOffset >= applied.EndOffset && snapshot.Epoch < applied.Epoch)
        || (snapshot.EndOffset <= applied.EndOffset && snapshot.Epoch > applied.Epoch)
        || snapshot.EndOffset < applied.EndOffset - 1;

    private void Advance() =>
        HighWatermark = Math.Max(HighWatermark, Math.Min(_leaderHighWatermark, log.End.EndOffset));
}
