namespace Barnabas.Coordination;

/// <summary>
/// The last topics whose deletion this node was told of, for partitions that it leads only later: their leader of that
/// time may have failed before its tombstones were replicated. Thread-safe.
/// </summary>
internal sealed class RecentDeletions(ICoordinatorTopics topics)
{
    private const int KeptMin = 10_000;

    /// <summary>However many there are: one request can delete more, and overload the leader.</summary>
    private const long KeptMsMin = 5 * 60_000;

    private readonly Lock _gate = new();
    private readonly Queue<RecentDeletion> _deleted = new();

    public void Add(IEnumerable<RecentDeletion> deletions)
    {
        lock (_gate)
        {
            foreach (RecentDeletion deletion in deletions.Where(static deletion => !deletion.Topic.Id.IsZero))
            {
                while (_deleted.Count >= KeptMin && deletion.HeardAtMs - _deleted.Peek().HeardAtMs > KeptMsMin)
                {
                    _deleted.Dequeue();
                }

                _deleted.Enqueue(deletion);
            }
        }
    }

    /// <summary>Without those that exist again with the same id, as after a deletion that was withdrawn.</summary>
    public ILookup<string, RecentDeletion> StillDeleted()
    {
        lock (_gate)
        {
            return _deleted
                .Where(deletion => !topics.TryGetName(deletion.Topic.Id, out _))
                .ToLookup(static deletion => deletion.Topic.Name, StringComparer.Ordinal);
        }
    }
}
