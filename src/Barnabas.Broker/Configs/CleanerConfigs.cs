using Barnabas.Configuration;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Converts the current configuration to that of the log cleaner.</summary>
internal static class CleanerConfigs
{
    public static LogCleanerOptions From(CleanerSettings settings) => new()
    {
        Threads = settings.Threads,
        Backoff = settings.Backoff,
        DedupeBufferSize = settings.DedupeBufferSize,
        LoadFactor = settings.LoadFactor,
        IoBufferSize = settings.IoBufferSize,
        BytesPerSecondMax = settings.BytesPerSecondMax,
    };
}
