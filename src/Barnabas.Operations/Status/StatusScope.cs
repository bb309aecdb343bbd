namespace Barnabas.Operations;

/// <summary>What <see cref="ClusterClient.ReadStatusAsync"/> reads, and for how long it waits.</summary>
public sealed record StatusScope
{
    /// <summary>Null for all topics. Those that do not exist are left out of the result.</summary>
    public IReadOnlyCollection<string>? Topics { get; init; }

    /// <summary>Also reads the high watermark of each partition and the log end of each replica.</summary>
    public bool WithOffsets { get; init; }

    /// <summary>
    /// Also waits until each voter is seen to fetch, which <see cref="StopCheck"/> needs. That takes about a second,
    /// and up to three after a voter has ended, besides <see cref="Timeout"/>.
    /// </summary>
    public bool ConfirmsVoters { get; init; }

    /// <summary>
    /// Also has each broker make a round trip to the others and to ZooKeeper, for at most half of
    /// <see cref="Timeout"/>. <see cref="ConfirmsVoters"/> implies it.
    /// </summary>
    public bool ChecksLinks { get => field || ConfirmsVoters; init; }

    /// <summary>
    /// Also has each broker test its log directories and look for its segment files, and compares the replicas. That
    /// takes up to four rounds, each for at most half of <see cref="Timeout"/>.
    /// <see cref="ConfirmsVoters"/> implies it.
    /// </summary>
    public bool ChecksLogs { get => field || ConfirmsVoters; init; }

    /// <summary>
    /// Reads partitions again that seem under-replicated on a running broker, as they do if a reassignment begins or
    /// ends during the check. That takes at most a quarter of <see cref="Timeout"/>.
    /// </summary>
    public bool ConfirmsReplicas { get; init; }

    /// <summary>Also reads the counters from which a <see cref="TrafficMeter"/> computes rates.</summary>
    public bool WithTraffic { get; init; }

    /// <summary>Nodes that have not answered after this time are reported as such.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(4);
}
