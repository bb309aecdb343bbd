namespace Barnabas.Client;

/// <summary>Selects the offset that ListOffsets returns for a partition.</summary>
public readonly record struct OffsetSpec
{
    private OffsetSpec(long timestamp, short lowestVersion)
    {
        Timestamp = timestamp;
        LowestVersion = lowestVersion;
    }

    /// <summary>The end of the log: the high watermark, or the last stable offset with read_committed.</summary>
    public static OffsetSpec Latest => new(-1, 0);

    /// <summary>The log start offset.</summary>
    public static OffsetSpec Earliest => new(-2, 0);

    /// <summary>
    /// The offset of the record with the highest timestamp (KIP-734); null for an empty log.
    /// </summary>
    public static OffsetSpec MaxTimestamp => new(-3, 7);

    /// <summary>
    /// The offset of the first record on the leader's local disk when older ones are in tiered storage (KIP-405).
    /// </summary>
    public static OffsetSpec EarliestLocal => new(-4, 8);

    /// <summary>
    /// The offset of the last record in tiered storage (KIP-1005); null if there is none.
    /// </summary>
    public static OffsetSpec LatestTiered => new(-5, 9);

    /// <summary>
    /// The offset of the first record that has not been copied to tiered storage yet (KIP-1023); null
    /// if there is none.
    /// </summary>
    public static OffsetSpec EarliestPendingUpload => new(-6, 11);

    internal long Timestamp { get; }

    /// <summary>The lowest version of ListOffsets that supports this value.</summary>
    internal short LowestVersion { get; }

    /// <summary>
    /// The offset of the first record with this timestamp or a later one; null if there is none.
    /// </summary>
    public static OffsetSpec At(DateTimeOffset time) => At(time.ToUnixTimeMilliseconds());

    /// <inheritdoc cref="At(DateTimeOffset)"/>
    /// <param name="timestampMs">Milliseconds since 1970, not negative.</param>
    public static OffsetSpec At(long timestampMs)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(timestampMs);
        return new OffsetSpec(timestampMs, 0);
    }
}
