using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>Lets the controller skip all partitions of a topic that an election does not concern.</summary>
/// <param name="Unbalanced">The number of partitions that are not led by their preferred replica.</param>
/// <param name="Brokers">A bit for each broker that has or had a replica. Several broker ids share a bit.</param>
internal readonly record struct PartitionSummary(int Count, int Leaderless, int Unbalanced, UInt128 Brokers)
{
    /// <summary>False if the broker is certainly in no assignment, ISR or ELR.</summary>
    public bool MayInvolve(BrokerId broker) => (Brokers & BitOf(broker)) != UInt128.Zero;

    /// <param name="before">Null for a new partition.</param>
    public PartitionSummary With(PartitionImage? before, PartitionImage after) => new(
        Count + (before is null ? 1 : 0),
        Leaderless + (after.HasLeader ? 0 : 1) - (before is { HasLeader: false } ? 1 : 0),
        Unbalanced + (IsUnbalanced(after) ? 1 : 0) - (IsUnbalanced(before) ? 1 : 0),
        Brokers | BitOf(after.Leader) | BitsOf(after.Replicas) | BitsOf(after.Isr) | BitsOf(after.Elr));

    private static bool IsUnbalanced(PartitionImage? partition) =>
        partition is { Replicas.IsEmpty: false, HasPreferredLeader: false };

    private static UInt128 BitOf(BrokerId broker) => UInt128.One << (broker.Value & 127);

    private static UInt128 BitsOf(ImmutableArray<BrokerId> brokers)
    {
        UInt128 bits = UInt128.Zero;
        foreach (BrokerId broker in brokers)
        {
            bits |= BitOf(broker);
        }

        return bits;
    }
}
