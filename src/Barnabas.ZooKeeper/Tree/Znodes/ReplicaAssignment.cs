using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>The replicas of a partition, and those of them that a reassignment adds and removes.</summary>
public sealed record ReplicaAssignment(
    ImmutableArray<BrokerId> Replicas, ImmutableArray<BrokerId> Adding, ImmutableArray<BrokerId> Removing)
{
    public static ReplicaAssignment Of(PartitionImage partition) =>
        new(partition.Replicas, partition.Adding, partition.Removing);

    public bool Equals(ReplicaAssignment? other) =>
        other is not null
        && Replicas.AsSpan().SequenceEqual(other.Replicas.AsSpan())
        && Adding.AsSpan().SequenceEqual(other.Adding.AsSpan())
        && Removing.AsSpan().SequenceEqual(other.Removing.AsSpan());

    public override int GetHashCode() => Replicas.Length;

    public override string ToString() => Adding.IsEmpty && Removing.IsEmpty
        ? $"[{string.Join(',', Replicas)}]"
        : $"[{string.Join(',', Replicas)}] adding [{string.Join(',', Adding)}] removing [{string.Join(',', Removing)}]";
}
