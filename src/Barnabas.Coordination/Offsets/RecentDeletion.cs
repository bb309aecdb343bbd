namespace Barnabas.Coordination;

/// <param name="HeardAtMs">When this node was told of it.</param>
/// <param name="EarlierEpochEnds">
/// By partition of <c>__consumer_offsets</c>, the end of the records whose leader was replaced before the deletion.
/// </param>
internal readonly record struct RecentDeletion(
    DeletedTopic Topic, long HeardAtMs, IReadOnlyDictionary<int, long> EarlierEpochEnds)
{
    /// <summary>
    /// True if the commit cannot be for a later topic. The time counts too, because the log may be truncated since.
    /// </summary>
    public bool Follows(int partition, in CommittedOffset committed) =>
        committed.RecordOffset < EarlierEpochEnds.GetValueOrDefault(partition)
        && committed.CommitTimestampMs <= HeardAtMs;
}
