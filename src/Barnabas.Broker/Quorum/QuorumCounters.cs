using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Counters of this node's member of the metadata quorum. From any thread.</summary>
public sealed class QuorumCounters
{
    /// <summary>Records that the controller of this node has appended.</summary>
    public Counter Appended { get; } = new();

    /// <summary>Records that this node has fetched from a leader.</summary>
    public Counter Fetched { get; } = new();

    /// <summary>From the beginning of an append as the leader to its commit, in microseconds.</summary>
    public Histogram CommitLatency { get; } = new();

    /// <summary>Commands of the controller that failed because of a bug.</summary>
    public Counter Faults { get; } = new();

    /// <summary>The requests that this node sends to the voters.</summary>
    public PeerTraffic Traffic { get; } = new();
}
