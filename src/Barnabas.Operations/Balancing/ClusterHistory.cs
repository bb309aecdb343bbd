using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>Compares successive statuses to find out what has disturbed the cluster, and when. Pure.</summary>
internal sealed class ClusterHistory
{
    private readonly Dictionary<TopicPartition, DateTimeOffset> _movedAt = [];
    private ClusterStatus? _previous;

    /// <summary>The latest sign of somebody else's moves, or another reason to hold back all of ours.</summary>
    public (DateTimeOffset Time, string Reason) Interference { get; set; }

    /// <summary>The latest sign of a restart or a failure. It does not delay the replacement of a broker.</summary>
    public (DateTimeOffset Time, string Reason) Instability { get; private set; }

    /// <summary>The partitions in the latest status.</summary>
    public Dictionary<TopicPartition, PartitionStatus> Partitions { get; private set; } = [];

    public bool IsCoolingDown(TopicPartition partition) => _movedAt.ContainsKey(partition);

    public void Add(ClusterStatus cluster, BalancerJournal journal, TimeSpan cooldown)
    {
        DateTimeOffset now = cluster.Time;
        if (_previous is null)
        {
            Interference = (now, "the controller is measuring the load");
        }

        foreach (JournalEntry entry in journal.Moves.Where(e => e.Time > _movedAt.GetValueOrDefault(e.Move.Id)))
        {
            _movedAt[entry.Move.Id] = entry.Time;
        }

        ILookup<TopicPartition, PlannedMove> own = journal.Running.ToLookup(static move => move.Id);
        foreach (PartitionStatus partition in cluster.Partitions())
        {
            bool isForeign = partition.IsReassigning || partition.Replicas.Any(static r => r.Future is not null)
                ? !own[partition.Id].Any(move => move.IsCopying(partition))
                : !own.Contains(partition.Id) && HasMoved(partition);
            if (isForeign)
            {
                _movedAt[partition.Id] = now;
                Interference = (now, "somebody else is moving partitions, or has just done so");
            }
        }

        _movedAt.Where(moved => now - moved.Value >= cooldown).ToList().ForEach(moved => _movedAt.Remove(moved.Key));
        if (FindInstability(cluster, own) is { } reason)
        {
            Instability = (now, reason);
        }

        (_previous, Partitions) = (cluster, cluster.Partitions().ToDictionary(static partition => partition.Id));
    }

    private bool HasMoved(PartitionStatus partition) =>
        Partitions.GetValueOrDefault(partition.Id) is { } before
        && (before.Replicas.Count != partition.Replicas.Count || before.Replicas.Zip(partition.Replicas).Any(
            static pair => pair.First.Broker != pair.Second.Broker
                || (pair is ({ Directory: { } from }, { Directory: { } to }) && from != to)));

    private string? FindInstability(ClusterStatus cluster, ILookup<TopicPartition, PlannedMove> own)
    {
        HashSet<int> used = [.. cluster.Partitions().SelectMany(static p => p.Replicas).Select(static r => r.Broker)];
        return Find(broker => broker.State != BrokerState.Up && used.Contains(broker.Id), "is not up")
            ?? Find(HasStarted, "has recently started")
            ?? Find(static broker => broker.UnwritableDirectories.Count > 0, "has recently failed to write to a disk")
            ?? (cluster.Partitions().Any(p => p.Leader is null || (p.IsUnderReplicated && !own.Contains(p.Id)))
                ? "replicas are out of sync, or recently were"
                : null);

        bool HasStarted(BrokerStatus broker) => _previous is not null && broker.State == BrokerState.Up
            && (_previous.FindBroker(broker.Id) is not { State: BrokerState.Up } old || old.Started != broker.Started);

        string? Find(Func<BrokerStatus, bool> matches, string what) =>
            cluster.Brokers.FirstOrDefault(matches) is { } broker ? $"broker {broker.Id} {what}" : null;
    }
}
