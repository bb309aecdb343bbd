using Barnabas.Kernel;

namespace Barnabas.Replication.Tests;

/// <summary>The ISR from ZooKeeper lists the leader and broker 4, which is not a replica (KAFKA-9672).</summary>
public sealed class UnassignedIsrMemberTests
{
    private static readonly BrokerId Self = new(1);

    private readonly LeaderState _state = new(
        new PartitionLeadership(Self, true, new LeaderEpoch(1), 1, [Self, new(2)], [Self, new(4)]),
        Offset.Zero,
        new BrokerStandings(Self),
        now: default);

    [Fact]
    public void It_does_not_count_for_the_minimum() =>
        Assert.Equal(Offset.Zero, _state.HighWatermark(Offset.Zero, new Offset(5), minInSync: 2));

    [Fact]
    public void The_leader_proposes_to_remove_it() =>
        Assert.Equal(Self, Assert.Single(_state.ProposeShrink(Offset.Zero, now: default)!.Isr));
}
