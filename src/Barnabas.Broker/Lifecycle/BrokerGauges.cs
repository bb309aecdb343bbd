using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Current figures of a node, computed when they are read. From any thread; related figures may differ slightly in
/// time.
/// </summary>
public sealed class BrokerGauges
{
    private readonly ClusterView _cluster;
    private readonly ClientQuotas _quotas;
    private readonly LocalTopics _topics;
    private readonly LogDirectories _directories;
    private readonly BackgroundRecovery _recovery;
    private readonly MetadataQuorum? _quorum;

    /// <param name="quorum">Null with ZooKeeper.</param>
    internal BrokerGauges(SharedState shared, ReplicaServices replicas, MetadataQuorum? quorum)
    {
        _cluster = shared.Cluster;
        _quotas = shared.Quotas;
        _topics = replicas.Topics;
        _directories = replicas.Directories;
        _recovery = replicas.Recovery;
        _quorum = quorum;
        FetchSessions = replicas.FetchSessions;
        Cleaner = replicas.Cleaner;
    }

    public BrokerId Self => _cluster.Self;

    /// <summary>The replicas on this broker, ordered by name.</summary>
    public IReadOnlyList<LocalTopic> Topics => _topics.All();

    public IEnumerable<Partition> Partitions => _topics.Partitions();

    /// <summary>The cluster according to the metadata of this node.</summary>
    public MetadataImage Image => _cluster.Image;

    public FetchSessionCache FetchSessions { get; }

    /// <summary>The usable log directories, and the id of their cluster.</summary>
    public LogDirectories Directories => _directories;

    public LogCleaner Cleaner { get; }

    /// <summary>
    /// For each log directory: the logs that cannot be compacted, and the size of their uncompacted part.
    /// </summary>
    public IEnumerable<(string Path, int Logs, long Bytes)> UncleanableByDirectory
    {
        get
        {
            foreach (LogDirectory directory in _directories.All)
            {
                (int logs, long bytes) = Cleaner.UncleanableIn(directory);
                yield return (directory.Path, logs, bytes);
            }
        }
    }

    public int OfflineDirectories =>
        _directories.Unusable.Count + _directories.All.Count(static directory => directory.OfflineReason is not null);

    /// <summary>The logs that are recovered while the broker already serves others.</summary>
    public int LogsInRecovery => _recovery.Remaining;

    /// <summary>Null before the metadata log is loaded, and with ZooKeeper.</summary>
    public QuorumFigures? Quorum => _quorum?.Figures;

    /// <summary>Null with ZooKeeper.</summary>
    public QuorumCounters? QuorumCounters => _quorum?.Counters;

    public bool IsActiveController => IsZooKeeperController?.Invoke() ?? Quorum is { IsActiveController: true };

    /// <summary>Null with KRaft.</summary>
    internal Func<bool>? IsZooKeeperController { get; init; }

    /// <summary>Null if this broker has no replica of the partition.</summary>
    public Partition? Find(TopicPartition id) => _topics.Find(id);

    /// <inheritdoc cref="ClientQuotas.Usage"/>
    public IEnumerable<(string? User, string? Client, QuotaUsage Usage)> UsageOf(QuotaKind kind, MonotonicTime now) =>
        _quotas.Usage(kind, now);
}
