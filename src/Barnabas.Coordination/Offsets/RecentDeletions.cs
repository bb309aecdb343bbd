namespace Barnabas.Coordination;

/// <summary>
/// The last topics whose deletion this node was told of, for partitions that it leads only later: their leader of that
/// time may have failed before its tombstones were replicated. Thread-safe.
/// </summary>
internal sealed class RecentDeletions(ICoordinatorTopics topics)
{
    private const int KeptMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Queue<DeletedTopic> _deleted = new();

    public void Add(IReadOnlyList<DeletedTopic> deleted)
    {
        lock (_gate)
        {
            foreach (DeletedTopic topic in deleted.Where(static topic => !topic.Id.IsZero))
            {
                if (_deleted.Count == KeptMax)
                {
                    _deleted.Dequeue();
                }

                _deleted.Enqueue(topic);
            }
        }
    }

    /// <summary>Without those that exist again with the same id, as after a deletion that was withdrawn.</summary>
    public HashSet<DeletedTopic> StillDeleted()
    {
        lock (_gate)
        {
            return [.. _deleted.Where(topic => !topics.TryGetName(topic.Id, out _))];
        }
    }
}
