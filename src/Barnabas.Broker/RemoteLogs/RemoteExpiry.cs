using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Applies <see cref="RemoteRetention"/> during one leadership. On the tiering mailbox.</summary>
internal sealed class RemoteExpiry(TieringContext context, SegmentDeleter deleter, TieredLeadership leadership)
{
    private MonotonicTime _nextExpiry;
    private bool _isCatchingUp;

    public string? Problem => deleter.Problem;

    /// <summary>What waited for its deletion in the last round.</summary>
    public (int Segments, long Bytes) Lag { get; private set; }

    /// <summary>The size of both tiers at the last decision; 0 without <c>retention.bytes</c>.</summary>
    public long TotalBytes { get; private set; }

    public TimeSpan DecisionTime { get; private set; }

    /// <summary>The time that a former leader gets to finish or remove its upload.</summary>
    private long OrphanAgeMs => Math.Max(35_000, 10 * (long)context.TaskInterval.TotalMilliseconds);

    public void Run()
    {
        if (Read() is not { } retention)
        {
            return;
        }

        if (!_isCatchingUp && retention.FindFirstStored() > retention.LogStart
            && leadership.Metadata.FindsAllOf(leadership.Id))
        {
            _isCatchingUp = true;
            leadership.Metadata.CatchUp(leadership.Id, OnCaughtUp);
        }

        if (context.Now >= _nextExpiry)
        {
            (MonotonicTime began, LogConfig config) = (context.Now, leadership.Partition.Log.Config);
            _nextExpiry = began + context.TaskInterval;
            Offset start = retention.Expire(config, context.NowMs);
            TotalBytes = config.RetentionBytes > 0 ? retention.CountBytes() : 0;
            DecisionTime = context.Now - began;
            Advance(start);
        }

        // By the earlier log start offset, so that followers and readers have a round to learn the new one.
        RemoteSegment[] unneeded = [.. retention.FindUnneeded(leadership.Epoch, context.NowMs - OrphanAgeMs)];
        Lag = (unneeded.Length, unneeded.Sum(static segment => (long)segment.Size));
        deleter.Run(retention.Lineage.Segments, unneeded);
    }

    private void OnCaughtUp(string? problem)
    {
        _isCatchingUp = false;
        if (problem is null && Read() is { } retention && Advance(retention.FindFirstStored()))
        {
            context.Events.ClusterChanged(
                $"{leadership.Partition.Id} starts at offset {leadership.Partition.Log.LogStartOffset} instead of "
                + $"{retention.LogStart}: neither the disk nor remote storage has the records before it");
        }
    }

    /// <summary>Null if nothing may be deleted now.</summary>
    private RemoteRetention? Read()
    {
        PartitionLog log = leadership.Partition.Log;
        (Offset start, bool hasGap) = (log.LogStartOffset, log.HasGap);
        long passed = hasGap ? log.Local.CountBytesBeginningBefore(start) : 0;
        // The start before the size: a segment that is deleted in between is not counted twice.
        return leadership is { IsCurrent: true, Segments: { } segments }
            && log is { IsRetentionPaused: false, AwaitsConfig: false }
            && leadership.Partition.IsConfirmed(context.Now)
                ? new(RemoteLineage.Of(segments, log), start, log.FirstSegmentBase, log.SizeInBytes)
                {
                    HasGap = hasGap,
                    PassedBytes = passed,
                }
                : null;
    }

    private bool Advance(Offset start)
    {
        if (start <= leadership.Partition.Log.LogStartOffset)
        {
            return false;
        }

        leadership.Partition.ExpireRemote(start, leadership.Epoch);
        return true;
    }
}
