using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The result of one batch in a produce request: what the broker returned, or the connection error.</summary>
/// <param name="Error">The error of the partition; <see cref="ErrorCode.None"/> on success.</param>
/// <param name="BaseOffset">The offset of the first record; -1 if unknown.</param>
/// <param name="LogAppendTimeMs">
/// The timestamp that the broker assigned; -1 if the topic uses the producer's timestamps.
/// </param>
/// <param name="LogStartOffset">The log start offset; -1 if the broker did not return it.</param>
/// <param name="Message">The broker's error message; null if it sent none.</param>
internal readonly record struct BatchResult(
    ErrorCode Error,
    long BaseOffset = -1,
    long LogAppendTimeMs = -1,
    long LogStartOffset = -1,
    string? Message = null)
{
    /// <summary>The leader according to a broker that has refused the batch (KIP-951); -1 if it names none.</summary>
    public int LeaderId { get; init; } = -1;

    public int LeaderEpoch { get; init; } = -1;

    /// <inheritdoc cref="KafkaException.IsFailover"/>
    public bool IsFailover { get; init; }
}
