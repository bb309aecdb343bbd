namespace Barnabas.Coordination;

/// <summary>
/// Writes old snapshots again, because the log can be pruned only up to the oldest one. Deletes the state of topics
/// that were deleted while no coordinator was there to do it.
/// </summary>
internal sealed class ColdShareSnapshots(
    CoordinatorTimers timers, ShareStateStore store, ICoordinatorTopics topics, TimeSpan interval) : CoordinatorTimer
{
    public void Start(CoordinatorTime now) => timers.Arm(this, now.Monotonic + interval);

    public void Stop() => timers.Disarm(this);

    public override CoordinatorResult Expire(CoordinatorTime now)
    {
        Start(now);
        List<CoordinatorRecord> records = TombstonesOfDeletedTopics();
        if (records.Count > 0 || store.All.All(static one => one.Value.IsCold))
        {
            // If all are cold, the log has not grown since the last time.
            return CoordinatorResult.Write(records);
        }

        long old = now.UnixMilliseconds - (long)interval.TotalMilliseconds;
        foreach ((SharePartitionKey key, StoredShareState state) in store.Sorted((_, one) => one.WriteTimestamp <= old))
        {
            records.Add(ShareStateRecords.Snapshot(
                key, state with { SnapshotEpoch = state.SnapshotEpoch + 1, WriteTimestamp = now.UnixMilliseconds }));
        }

        return CoordinatorResult.Write(records);
    }

    /// <summary>
    /// A topic that is unknown here was deleted: state is written only for topics that the coordinator knows, and it
    /// has at least the metadata that its predecessors had.
    /// </summary>
    public List<CoordinatorRecord> TombstonesOfDeletedTopics() =>
    [
        .. store.Sorted((key, _) => !topics.TryGetName(key.TopicId, out string? _))
            .Select(static one => ShareStateRecords.Tombstone(one.Key)),
    ];
}
