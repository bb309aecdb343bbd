using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>An output record that could not be written, and that the same attempt would not write later.</summary>
/// <param name="NodeName">The name of the sink.</param>
/// <param name="Record">The record as it was sent.</param>
/// <param name="Exception">
/// The error, such as <see cref="Kernel.ErrorCode.MessageTooLarge"/>. If the topic rejects a record as invalid, the
/// records of the same batch have the same error.
/// </param>
public sealed record SendError(string NodeName, ProducerRecord Record, KafkaException Exception)
{
    /// <summary>
    /// Topic, partition and offset of the input record that led to it. For a result that has waited in a cache, that is
    /// the latest record that has changed it.
    /// </summary>
    public RecordContext Context { get; init; }

    /// <summary>The input record as consumed; null if the result has waited in a cache or for other records.</summary>
    public ConsumeResult? Source { get; init; }
}
