using System.Globalization;
using System.Text;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Records for the dead letter topic (KIP-1034).</summary>
internal static class DeadLetter
{
    /// <summary>Returns a function that chooses the same topic for all records; null for none.</summary>
    public static Func<RecordContext, string?>? AllTo(string? topic) => topic is null ? null : _ => topic;

    /// <summary>The unchanged input record, with the error in additional headers.</summary>
    /// <param name="topic">The dead letter topic.</param>
    /// <param name="context">Describes the input record.</param>
    /// <param name="source">The input record as consumed; null if only its position is known.</param>
    /// <param name="exception">The error.</param>
    /// <param name="isFatal">Whether the task fails.</param>
    public static OutputRecord Of(
        string topic, in RecordContext context, in ConsumeResult? source, Exception exception, bool isFatal) =>
        new(topic, source?.Key, source?.Value, source?.TimestampMs ?? context.TimestampMs)
        {
            OutlivesTask = isFatal,
            Headers =
            [
                .. source?.Headers ?? context.Headers,
                Header("__streams.errors.exception", exception.GetType().ToString()),
                Header("__streams.errors.message", exception.Message),
                Header("__streams.errors.stacktrace", exception.StackTrace ?? ""),
                Header("__streams.errors.topic", context.Topic ?? ""),
                Header("__streams.errors.partition", context.Partition.ToString(CultureInfo.InvariantCulture)),
                Header("__streams.errors.offset", context.Offset.ToString(CultureInfo.InvariantCulture)),
            ],
        };

    private static RecordHeader Header(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));
}
