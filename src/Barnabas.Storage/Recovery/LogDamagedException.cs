namespace Barnabas.Storage;

/// <summary>
/// A log is damaged below the recovery point. Truncating it would lose acknowledged records, so the partition stays
/// offline until the operator decides.
/// </summary>
public sealed class LogDamagedException(string message) : Exception(message)
{
    /// <summary>Records before the active segment are gone.</summary>
    public bool LacksSealedSegments { get; init; }

    /// <summary>Null unless that is the only damage.</summary>
    public LogTail? Tail { get; init; }
}
