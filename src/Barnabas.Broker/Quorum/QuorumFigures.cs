using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>The state of the metadata quorum, for metrics.</summary>
public readonly record struct QuorumFigures(
    QuorumRole Role, int Leader, int Epoch, long HighWatermark, long LogEndOffset, int Voters, bool IsActiveController)
{
    /// <summary>The node for which this one has voted in the epoch, or -1.</summary>
    public int Vote { get; init; }

    /// <summary>The commands that wait for the next turn of the controller.</summary>
    public int QueuedCommands { get; init; }
}
