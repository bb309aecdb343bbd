using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The brokers that the cluster has just given up, as it does with a silent machine: they have left the in-sync
/// replicas of all known partitions that have others. Thread-safe.
/// </summary>
internal sealed class SilentBrokers
{
    /// <summary>A silent broker stays in the metadata until its session expires, by default after 9 s.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<int, MonotonicTime> _leftAt = [];
    private HashSet<int> _inSync = [];
    private HashSet<int> _leaders = [];

    public void OnSnapshot(ClusterSnapshot cluster, MonotonicTime now)
    {
        HashSet<int> inSync = [];
        HashSet<int> outOfSync = [];
        HashSet<int> leaders = [];
        foreach (PartitionInfo partition in cluster.Topics.Values.SelectMany(static topic => topic.PartitionArray))
        {
            leaders.Add(partition.Leader);
            foreach (int replica in partition.Replicas)
            {
                if (!partition.InSyncReplicas.Contains(replica))
                {
                    outOfSync.Add(replica);
                }
                else if (partition.InSyncReplicas.Count > 1)
                {
                    inSync.Add(replica);
                }
            }
        }

        lock (_gate)
        {
            foreach (int broker in _inSync.Where(broker => outOfSync.Contains(broker) && !inSync.Contains(broker)))
            {
                _leftAt[broker] = now;
            }

            foreach ((int broker, MonotonicTime at) in _leftAt)
            {
                if (inSync.Contains(broker) || now - at > Memory)
                {
                    _leftAt.Remove(broker);
                }
            }

            (_inSync, _leaders) = (inSync, leaders);
        }
    }

    public bool Contains(int broker, MonotonicTime now)
    {
        lock (_gate)
        {
            return _leftAt.TryGetValue(broker, out MonotonicTime at) && now - at <= Memory;
        }
    }

    /// <summary>
    /// True if an overdue connection should be closed. A broker that still leads something may only be slow, so it
    /// gets its whole timeout for new requests.
    /// </summary>
    public bool ShouldAbandon(int broker, MonotonicTime waitingSince, MonotonicTime now)
    {
        lock (_gate)
        {
            return Contains(broker, now) && (waitingSince < _leftAt[broker] || !_leaders.Contains(broker));
        }
    }
}
