using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>The dependencies that all logs of a node share.</summary>
/// <param name="Validator">Validates batches from clients; thread-safe.</param>
/// <param name="Codecs">Used to search for timestamps in compressed batches.</param>
public sealed record LogServices(
    IDisk Disk,
    IEntropy Entropy,
    RecordBatchValidator Validator,
    CompressionCodecs Codecs,
    RecordScratchPool ScratchPool)
{
    private volatile bool _isRetentionPaused;

    /// <summary>
    /// While true, no log is compacted or loses segments for their age or size. Can be changed from any thread.
    /// </summary>
    public bool IsRetentionPaused
    {
        get => _isRetentionPaused;
        set => _isRetentionPaused = value;
    }

    /// <summary>
    /// True while a new configuration is known to be on its way to the logs. No retention or compaction begins then.
    /// Set before the start; called on any thread.
    /// </summary>
    public Func<bool> AwaitsConfigs { get; set; } = static () => false;

    /// <summary>
    /// <c>producer.id.expiration.ms</c>: after how much inactivity a producer is forgotten. Kafka's default is a day.
    /// Can be changed at any time, from any thread.
    /// </summary>
    public long ProducerIdExpirationMs { get; set; } = 24L * 60 * 60 * 1000;

    /// <summary>The segments with open files; unlimited by default.</summary>
    public OpenSegments OpenSegments { get; init; } = new(int.MaxValue);
}
