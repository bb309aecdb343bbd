using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>The options of the quorum. The defaults are Kafka's.</summary>
public sealed partial record QuorumOptions
{
    /// <summary>This replica.</summary>
    public required ReplicaKey Self { get; init; }

    /// <summary>
    /// <c>controller.quorum.election.timeout.ms</c>; the actual timeout is random, between this value and twice as
    /// long.
    /// </summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>controller.quorum.election.backoff.max.ms</c>: the maximum backoff after a lost election.</summary>
    public TimeSpan ElectionBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// <c>controller.quorum.fetch.timeout.ms</c>: a voter that cannot fetch for this time becomes a candidate. A leader
    /// that has no contact to the majority for 1.5 times as long resigns.
    /// </summary>
    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary><c>controller.quorum.request.timeout.ms</c>: when a request is repeated without a response.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// <c>controller.quorum.retry.backoff.ms</c>: the pause after a failed request, doubled for each further failure.
    /// </summary>
    public TimeSpan RetryBackoff { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The number of bootstrap servers, which are asked for the leader. Their ids are -2 and below.</summary>
    public int BootstrapServers { get; init; }

    /// <summary>
    /// If the leader's process has ended, a voter becomes a candidate immediately instead of after
    /// <see cref="FetchTimeout"/>.
    /// </summary>
    public bool DeathDetectionEnabled { get; init; } = true;

    /// <summary>
    /// <c>barnabas.quorum.absent.voters</c>: a replica with <see cref="VoterDoubts"/> does not wait for these.
    /// </summary>
    public IReadOnlyList<BrokerId> AbsentVoters { get; init; } = [];
}
