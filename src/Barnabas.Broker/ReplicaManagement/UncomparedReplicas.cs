using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Decides whether the log of a reassigned replica is deleted or set aside (I-121). A drain compares every available
/// replica with those that stay, which may have a gap. So a log is deleted only if it was available during the whole
/// move, and either for a minute before it or since it was compared. From any thread.
/// </summary>
internal sealed class UncomparedReplicas(BrokerId self, TimeProvider time)
{
    /// <summary>Longer than a drain may take from reading the cluster's status to starting a move.</summary>
    private static readonly TimeSpan StatusAgeMax = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();

    /// <summary>Logs that were compared since the last absence, or that need no comparison.</summary>
    private readonly HashSet<TopicPartition> _cleared = [];

    /// <summary>Logs that were in doubt at some time during their running move.</summary>
    private readonly HashSet<TopicPartition> _kept = [];

    private MonotonicTime _availableSince = time.Monotonic;

    /// <summary>The broker is fenced, or may have been since its last orders.</summary>
    public void OnAbsent()
    {
        lock (_lock)
        {
            _availableSince = time.Monotonic;
            _cleared.Clear();
        }
    }

    public void OnOpened(TopicPartition id, bool isEmpty)
    {
        lock (_lock)
        {
            if (isEmpty)
            {
                _cleared.Add(id);
            }
            else
            {
                _availableSince = time.Monotonic;
            }
        }
    }

    public void OnCompared(TopicPartition id)
    {
        lock (_lock)
        {
            _cleared.Add(id);
        }
    }

    public void OnAssigned(TopicPartition id, PartitionImage state)
    {
        lock (_lock)
        {
            if (state.Replicas.Length == 1 && state.HasLeader)
            {
                // Any other replica will be a copy of this one.
                _cleared.Add(id);
            }

            if (!state.Removing.Contains(self))
            {
                _kept.Remove(id);
            }
            else if (MustKeep(id))
            {
                _kept.Add(id);
            }
        }
    }

    public void OnStopped(TopicPartition id)
    {
        lock (_lock)
        {
            _cleared.Remove(id);
            _kept.Remove(id);
        }
    }

    public bool MustKeep(TopicPartition id)
    {
        lock (_lock)
        {
            return _kept.Contains(id) || (time.Monotonic - _availableSince < StatusAgeMax && !_cleared.Contains(id));
        }
    }
}
