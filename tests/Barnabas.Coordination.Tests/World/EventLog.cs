using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

/// <summary>What the coordinator told the operator.</summary>
internal sealed class EventLog : ICoordinatorEvents
{
    public List<(CoordinatorPartitionState From, CoordinatorPartitionState To, string Why)> Partitions { get; } = [];

    public List<(int Generation, ClassicGroupState From, ClassicGroupState To, string Why)> Groups { get; } = [];

    public void PartitionMoved(
        TopicPartition partition,
        LeaderEpoch epoch,
        CoordinatorPartitionState from,
        CoordinatorPartitionState to,
        string why) =>
        Partitions.Add((from, to, why));

    /// <summary>What failed because of a bug.</summary>
    public List<(string Step, Exception Fault)> Faults { get; } = [];

    public void CoordinatorFaulted(TopicPartition partition, string step, Exception fault) => Faults.Add((step, fault));

    /// <summary>Makes the next move of a classic group fail in the middle, once.</summary>
    public bool Breaks { get; set; }

    public void GroupMoved(string groupId, int generation, ClassicGroupState from, ClassicGroupState to, string why)
    {
        if (Breaks)
        {
            Breaks = false;
            throw new InvariantBrokenException("broken by the test");
        }

        Groups.Add((generation, from, to, why));
    }

    /// <summary>Rebalances of consumer groups.</summary>
    public List<(string Group, int Epoch, string Why)> Rebalances { get; } = [];

    public void GroupRebalances(GroupKind kind, string groupId, int epoch, string why) =>
        Rebalances.Add((groupId, epoch, why));

    public List<(string Group, string Type)> Reserved { get; } = [];

    public void GroupIdReserved(string groupId, string type) => Reserved.Add((groupId, type));

    public List<(string What, ErrorCode Error)> ShareStateFailures { get; } = [];

    public void ShareStateFailed(string groupId, string what, ErrorCode error, string? message) =>
        ShareStateFailures.Add((what, error));

    public void GroupJobFailed(string groupId, string what, Exception failure) =>
        throw new Xunit.Sdk.XunitException($"{what} failed for {groupId}: {failure}");
}
