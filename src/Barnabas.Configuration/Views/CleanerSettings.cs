namespace Barnabas.Configuration;

/// <summary>
/// The log cleaner's resource limits. All but <see cref="IsEnabled"/> can change at run time. Per-topic settings are in
/// <see cref="TopicSettings"/>.
/// </summary>
public sealed record CleanerSettings
{
    public required bool IsEnabled { get; init; }

    public required int Threads { get; init; }

    public required TimeSpan Backoff { get; init; }

    /// <summary>In bytes, of all threads together.</summary>
    public required long DedupeBufferSize { get; init; }

    /// <summary>How full the dedupe buffer may get, above 0 and at most 1.</summary>
    public required double LoadFactor { get; init; }

    /// <summary>In bytes, of all threads together.</summary>
    public required int IoBufferSize { get; init; }

    public required double BytesPerSecondMax { get; init; }

    public static CleanerSettings From(ConfigValues values) => new()
    {
        IsEnabled = CleanerKeys.Enable.In(values),
        Threads = Math.Max(1, CleanerKeys.Threads.In(values)),
        Backoff = Durations.OfMilliseconds(CleanerKeys.BackoffMs.In(values)),
        DedupeBufferSize = CleanerKeys.DedupeBufferSize.In(values),
        // Kafka takes any number; with some of them its cleaner does not start.
        LoadFactor = Math.Clamp(CleanerKeys.IoBufferLoadFactor.In(values), 0.01, 1),
        IoBufferSize = CleanerKeys.IoBufferSize.In(values),
        BytesPerSecondMax = CleanerKeys.IoMaxBytesPerSecond.In(values),
    };
}
