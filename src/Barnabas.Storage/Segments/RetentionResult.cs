namespace Barnabas.Storage;

/// <summary>How many of the oldest segments are deleted, and the reason for the last one.</summary>
public readonly record struct RetentionResult(int Segments, RetentionReason Reason)
{
    /// <summary>The timestamp of the oldest segment that stays, if it stays because that is in the future.</summary>
    public long? FutureTimestamp { get; init; }
}
