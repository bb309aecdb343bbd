using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>A log chosen for compaction.</summary>
/// <param name="Config">The configuration by which it was chosen.</param>
internal sealed record DirtyLog(PartitionLog Log, LogDirectory Directory, LogConfig Config, Dirtiness Dirtiness)
{
    /// <summary>See <see cref="LogCleaner.ReplicatedTo"/>; null if the log has no other replicas.</summary>
    public Offset? ReplicatedTo { get; init; }
}
