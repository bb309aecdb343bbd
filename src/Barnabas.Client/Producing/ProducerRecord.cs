namespace Barnabas.Client;

/// <summary>
/// A record to send. Its bytes are copied when it is passed to the producer and may be reused afterwards.
/// </summary>
public readonly record struct ProducerRecord(string Topic)
{
    /// <summary>
    /// The partition; null to let the producer choose it by the hash of the key, or by sticky partitioning without a
    /// key.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>The key; null for none, which differs from an empty key.</summary>
    public RecordBytes Key { get; init; }

    /// <summary>The value; null for a tombstone, which deletes the key in a compacted topic.</summary>
    public RecordBytes Value { get; init; }

    /// <summary>The headers in order; null for none.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <summary>The timestamp in milliseconds since 1970, at least 0; null for the time of the call.</summary>
    public long? TimestampMs { get; init; }
}
