namespace Barnabas.Operations;

/// <summary>Whether a replica can be removed, judging by the sizes of the replicas.</summary>
internal abstract record RemovalVerdict
{
    public sealed record Allow : RemovalVerdict;

    public sealed record Refuse(string Reason) : RemovalVerdict;

    /// <summary>The records must be compared, in a <see cref="ReplicaComparison"/>.</summary>
    /// <param name="To">The records from this offset on are known to be on a replica that stays.</param>
    /// <param name="CompactedTo">Compaction may have removed offsets below this one.</param>
    public sealed record Read(int[] Kept, long To, long CompactedTo) : RemovalVerdict
    {
        /// <summary>For brokers that measure nothing, where every partition would have to be read whole.</summary>
        public bool IsSampled { get; init; }

        /// <summary>The records from this offset up to the start of the kept logs have not expired.</summary>
        public long UnexpiredFrom { get; init; } = long.MaxValue;
    }
}
