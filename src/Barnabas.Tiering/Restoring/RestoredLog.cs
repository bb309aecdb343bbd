using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>A partition of a restore.</summary>
/// <param name="Epoch">That of the batches that the restore adds. The first leader gets a higher one.</param>
public sealed record RestoredLog(
    string Topic, TopicIdPartition Id, IReadOnlyList<int> Replicas, LeaderEpoch Epoch, SavedLog Saved)
{
    /// <summary>A leader has saved a later manifest than the store has.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>The end of the last gap that a leader knew of when it saved those offsets.</summary>
    public Offset? GapEnd { get; init; }

    /// <summary>How many of the oldest remote segments the store no longer has.</summary>
    public int ExpiredSegments { get; init; }

    /// <summary>The latest timestamp in those segments; null if there are none.</summary>
    public long? ExpiredUpToMs { get; init; }

    /// <summary>Later remote segments that lack an object.</summary>
    public IReadOnlyList<RemoteSegment> MissingSegments { get; init; } = [];

    /// <summary>The readable segments after the last one that a log can continue. They become local records.</summary>
    public IReadOnlyList<RemoteSegment> Downloads { get; init; } = [];

    public long DownloadBytes => Saved.ChunkBytes + Downloads.Sum(static segment => (long)segment.Size);

    public TopicPartition Partition => new(Topic, Id.Partition);

    internal StoredSegment Locate(RemoteSegment segment) => new RemoteSegments(Topic, Id).Locate(segment);
}
