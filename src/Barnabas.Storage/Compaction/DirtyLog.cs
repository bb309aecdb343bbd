using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>A log chosen for compaction.</summary>
internal sealed record DirtyLog(PartitionLog Log, LogDirectory Directory, Dirtiness Dirtiness)
{
    /// <summary>See <see cref="LogCleaner.ReplicatedTo"/>; null if the log has no other replicas.</summary>
    public Offset? ReplicatedTo { get; init; }
}
