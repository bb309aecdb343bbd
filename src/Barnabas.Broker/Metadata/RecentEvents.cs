using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The latest events of this node, in memory. Rebalances have a ring of their own, so that a restless group does not
/// displace the rest. From any thread; nothing is recorded for records, fetches or heartbeats.
/// </summary>
internal sealed class RecentEvents(TimeProvider time)
{
    /// <summary>For each ring.</summary>
    public const int EventsMax = 1024;

    /// <summary>For each ring. The loss of a broker with 50,000 partitions fits.</summary>
    public const long BytesMax = 3 * 1024 * 1024;

    private readonly Ring _ofCluster = new();
    private readonly Ring _ofGroups = new();

    public void Add(RecentEvent happened) =>
        (happened.Group is null ? _ofCluster : _ofGroups).Add(happened with { TimeMs = time.UnixMilliseconds });

    public void AddRebalance(string group, string why) =>
        Add(new RecentEvent(RecentEvent.OfRebalance, $"Rebalance: {why}") { Group = group });

    /// <summary>Removes deleted topics, whose events would be shown for new topics of the same names.</summary>
    public void Forget(HashSet<string> topics) => _ofCluster.Forget(topics);

    /// <summary>The oldest first.</summary>
    public IEnumerable<RecentEvent> All() =>
        _ofCluster.Copy().Concat(_ofGroups.Copy()).OrderBy(static candidate => candidate.TimeMs);

    private sealed class Ring
    {
        private readonly Queue<RecentEvent> _events = new();
        private long _bytes;

        public void Add(RecentEvent happened)
        {
            lock (_events)
            {
                _events.Enqueue(happened);
                _bytes += happened.Bytes;
                while (_events.Count > EventsMax || _bytes > BytesMax)
                {
                    _bytes -= _events.Dequeue().Bytes;
                }
            }
        }

        public void Forget(HashSet<string> topics)
        {
            lock (_events)
            {
                for (int left = _events.Count; left > 0; left--)
                {
                    RecentEvent happened = _events.Dequeue();
                    _bytes -= happened.Bytes;
                    if (happened.Without(topics) is { } rest)
                    {
                        Add(rest);
                    }
                }
            }
        }

        public RecentEvent[] Copy()
        {
            lock (_events)
            {
                return [.. _events];
            }
        }
    }
}
