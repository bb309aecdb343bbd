using System.CommandLine;
using Barnabas.Tiering;

namespace Barnabas.Cli;

/// <summary><c>barnabas start --tiered</c>.</summary>
internal static class TieredStart
{
    public static Option<bool> CreateOption() => new("--tiered")
    {
        Description = "Turn tiered storage on. The store is the folder DATA-tiered, beside the directory of the data.",
    };

    /// <summary>The store is outside the data, because Apache Kafka refuses other folders in a log directory.</summary>
    public static string Properties(string data) => $"""
        remote.log.storage.system.enable=true
        remote.log.storage.manager.class.name={SegmentStores.DirectoryClass}
        rsm.config.dir={StartCommand.Escape(Path.TrimEndingDirectorySeparator(Path.GetFullPath(data)))}-tiered
        rlmm.config.remote.log.metadata.topic.num.partitions=3
        remote.log.manager.task.interval.ms=1000
        log.retention.check.interval.ms=1000
        log.initial.task.delay.ms=1000

        """;
}
