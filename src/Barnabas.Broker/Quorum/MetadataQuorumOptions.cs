using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>The options of the metadata quorum, with Kafka's defaults.</summary>
internal sealed record MetadataQuorumOptions
{
    public required ControllerOptions Controller { get; init; }

    /// <summary><c>controller.quorum.voters</c>; null if the voters are stored in the log (KIP-853).</summary>
    public VoterSet? StaticVoters { get; init; }

    /// <summary><c>barnabas.quorum.absent.voters</c>.</summary>
    public IReadOnlyList<BrokerId> AbsentVoters { get; init; } = [];

    /// <summary>The endpoints of this controller; empty if the node is not a controller.</summary>
    public IReadOnlyList<VoterEndpoint> OwnEndpoints { get; init; } = [];

    /// <summary>
    /// The first of <c>controller.listener.names</c>: where this node reaches controllers that have several.
    /// </summary>
    public string ListenerName { get; init; } = "";

    /// <summary><c>controller.quorum.auto.join.enable</c>.</summary>
    public bool JoinsVoters { get; init; }

    /// <summary>True for a node without the controller role, which never votes.</summary>
    public bool IsOnlyBroker { get; init; }

    /// <summary>
    /// <c>controller.quorum.bootstrap.servers</c>: used to find the leader while the voters are unknown.
    /// </summary>
    public IReadOnlyList<VoterEndpoint> BootstrapServers { get; init; } = [];

    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>barnabas.death.detection.enable</c>.</summary>
    public bool DeathDetectionEnabled { get; init; } = true;

    public TimeSpan ElectionBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RetryBackoff { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary><c>controller.quorum.fetch.max.bytes</c>.</summary>
    public int FetchBytesMax { get; init; } = 1024 * 1024;

    /// <summary><c>controller.quorum.fetch.snapshot.max.bytes</c>.</summary>
    public int FetchSnapshotBytesMax { get; init; } = 1024 * 1024;

    /// <summary><c>metadata.log.segment.bytes</c>.</summary>
    public int SegmentBytes { get; init; } = 1024 * 1024 * 1024;

    /// <summary><c>metadata.log.segment.ms</c>.</summary>
    public TimeSpan SegmentAge { get; init; } = TimeSpan.FromDays(7);

    /// <summary><c>metadata.log.max.record.bytes.between.snapshots</c>.</summary>
    public long SnapshotAfterBytes { get; init; } = 20 * 1024 * 1024;

    /// <summary><c>metadata.log.max.snapshot.interval.ms</c>; null if snapshots depend on the size only.</summary>
    public TimeSpan? SnapshotAfter { get; init; } = TimeSpan.FromHours(1);

    public MetadataRetention Retention { get; init; } = new(100 * 1024 * 1024, TimeSpan.FromDays(7));

    /// <summary>The maximum number of waiting commands; further ones fail immediately with a retriable error.</summary>
    public int CommandsMax { get; init; } = 10_000;

    public QuorumOptions Quorum(ReplicaKey self) => new()
    {
        Self = self,
        ElectionTimeout = ElectionTimeout,
        ElectionBackoffMax = ElectionBackoffMax,
        FetchTimeout = FetchTimeout,
        RequestTimeout = RequestTimeout,
        RetryBackoff = RetryBackoff,
        BootstrapServers = BootstrapServers.Count,
        DeathDetectionEnabled = DeathDetectionEnabled,
        AbsentVoters = AbsentVoters,
    };
}
