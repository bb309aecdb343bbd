namespace Barnabas.Host;

/// <summary>Computes lags from successive readings of the positions of groups. Pure.</summary>
/// <param name="replicaEnd">The high watermark of this broker's replica; null if it has none.</param>
/// <param name="topicIdOf">Tells a topic from an earlier one of the same name.</param>
internal sealed class LagTracker(Func<TopicPartition, long?> replicaEnd, Func<string, Uuid> topicIdOf)
{
    /// <summary>While a coordinator loads a partition it lists no groups at all. Ages survive that this long.</summary>
    private static readonly TimeSpan GapMax = TimeSpan.FromMinutes(5);

    private Dictionary<TopicPartition, EndHistory> _histories = [];
    private MonotonicTime _updated;

    public List<PartitionLag> Update(List<GroupPosition> positions, MonotonicTime now)
    {
        if (positions.Count == 0 && now - _updated < GapMax)
        {
            return [];
        }

        Dictionary<TopicPartition, EndHistory> histories = [];
        foreach (IGrouping<TopicPartition, GroupPosition> same in
            positions.GroupBy(static position => position.Partition))
        {
            Uuid id = topicIdOf(same.Key.Topic);
            EndHistory history = histories[same.Key] =
                _histories.GetValueOrDefault(same.Key) is { } old && old.TopicId == id ? old : new() { TopicId = id };
            // Without the leader, the highest end that is known here keeps an alert from falling silent.
            if ((same.First().End ?? new[] { history.End, replicaEnd(same.Key) }.Max()) is { } end)
            {
                history.Add(end, same.Min(static position => position.Offset), now);
            }
        }

        (_histories, _updated) = (histories, now);
        return positions.ConvertAll(position => LagOf(position, histories[position.Partition], now));
    }

    private static PartitionLag LagOf(GroupPosition position, EndHistory history, MonotonicTime now)
    {
        if (position.Offset < 0 || history.End is not { } end)
        {
            return new PartitionLag(position, Records: null, TimeSpan.Zero);
        }

        long records = Math.Max(0, end - position.Offset - position.Completed);
        return new PartitionLag(
            position, records, records > 0 ? now - history.FirstSeen(position.Offset)!.Value : TimeSpan.Zero);
    }
}
