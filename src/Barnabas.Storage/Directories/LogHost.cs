using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>What a log needs of the directory that holds it.</summary>
internal sealed class LogHost(
    OpenSegments openSegments,
    DeletionQueue deletions,
    DirectoryCheckpoints checkpoints,
    DirectoryHealth health,
    DirectoryProbe probe,
    TruncatedRecords truncated,
    ChangedLogs changed)
{
    public ChangedLogs Changed => changed;

    public TruncatedRecords Truncated => truncated;

    public bool IsUnwritable => probe.IsUnwritable;

    public bool Hangs => probe.Hangs;

    /// <summary>The segments whose files are open, of all logs of the node.</summary>
    public OpenSegments OpenSegments => openSegments;

    /// <summary>Deletes a file, which was renamed already, not before this time.</summary>
    public void DeleteFileAt(string path, long dueMs) => deletions.Add(path, isDirectory: false, dueMs);

    /// <summary>
    /// To be called before a log is truncated: the checkpoint must not say that what lies beyond is flushed, because
    /// recovery would take its absence for a loss.
    /// </summary>
    public void LowerRecoveryPoint(TopicPartition partition, Offset recoveryPoint) =>
        checkpoints.LowerRecoveryPoint(partition, recoveryPoint);

    /// <summary>To be called before a log restarts below its start offset, for the same reason.</summary>
    /// <param name="setBounds">Sets the new bounds of the log; no checkpoint sees the old ones afterwards.</param>
    public void ForgetLogStart(TopicPartition partition, Action setBounds) =>
        checkpoints.ForgetLogStart(partition, setBounds);

    /// <inheritdoc cref="DirectoryCheckpoints.WriteSealedSegments"/>
    public void WriteSealedSegments(PartitionLog log) => checkpoints.WriteSealedSegments(log);

    /// <summary>Reports bytes within a log that are not a valid batch.</summary>
    public void OnDamage(TopicPartition partition, string what) => health.OnDamage(partition, what);

    /// <inheritdoc cref="LogDirectory.FoundPossibleLoss"/>
    public void OnPossibleLoss(TopicPartition partition, string what) => health.OnPossibleLoss(partition, what);

    /// <summary>Reports a failed disk operation, which may take the whole directory offline.</summary>
    public void OnFailure(DiskException failure) => health.OnFailure(failure);
}
