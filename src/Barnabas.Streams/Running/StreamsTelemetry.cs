using System.Diagnostics;
using System.Diagnostics.Metrics;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// The metrics of streams applications. To collect them with OpenTelemetry:
/// <c>metrics.AddMeter(StreamsTelemetry.Name)</c>. The producers and consumers of an application have a meter of their
/// own.
/// </summary>
public static class StreamsTelemetry
{
    /// <summary>The name of the meter.</summary>
    public const string Name = "Barnabas.Streams";

    private static readonly Meter Meter = new(Name);

    private static readonly Counter<long> ProcessedRecords = Meter.CreateCounter<long>(
        "streams.records.processed", "{record}", "Input records that were processed.");

    private static readonly Counter<long> DroppedRecords = Meter.CreateCounter<long>(
        "streams.records.dropped", "{record}", "Input records that were dropped: too late, without a key, or invalid.");

    private static readonly Counter<long> RestoredRecords = Meter.CreateCounter<long>(
        "streams.records.restored", "{record}", "Changelog records that were read into stores.");

    private static readonly Histogram<double> CommitDuration = Meter.CreateHistogram<double>(
        "streams.commit.duration", "s", "Time from the flush of the caches to the response of the cluster.");

    private static readonly Counter<long> TaskRestarts = Meter.CreateCounter<long>(
        "streams.tasks.restarted", "{restart}", "Restarts of a worker's tasks after an error of the cluster.");

    private static readonly Counter<long> CommitFailures = Meter.CreateCounter<long>(
        "streams.commits.failed", "{commit}", "Commits that are repeated because offsets could not be stored.");

    internal static void Processed(string application, StreamTask task, int records)
    {
        if (ProcessedRecords.Enabled && records > 0)
        {
            ProcessedRecords.Add(records, Tags(application, task.Id));
        }

        foreach ((DropReason reason, long count) in task.TakeDropped())
        {
            TagList tags = Tags(application, task.Id);
            tags.Add("streams.drop.reason", $"{reason}");
            DroppedRecords.Add(count, tags);
        }
    }

    internal static void Restored(string application, int records)
    {
        if (RestoredRecords.Enabled && records > 0)
        {
            RestoredRecords.Add(records, new TagList { { "streams.application.id", application } });
        }
    }

    internal static void Committed(string application, TimeSpan duration) =>
        CommitDuration.Record(duration.TotalSeconds, new TagList { { "streams.application.id", application } });

    internal static void Restarted(string application, KafkaException cause) =>
        TaskRestarts.Add(1, Tags(application, cause));

    internal static void CommitFailed(string application, KafkaException cause) =>
        CommitFailures.Add(1, Tags(application, cause));

    private static TagList Tags(string application, KafkaException cause) => new()
    {
        { "streams.application.id", application },
        { "error.type", $"{cause.ErrorCode}" },
    };

    private static TagList Tags(string application, TaskId task) => new()
    {
        { "streams.application.id", application },
        { "streams.subtopology", task.Subtopology },
    };
}
