using Barnabas.Client;
using Microsoft.Extensions.Logging;

namespace Barnabas.Streams.Hosting;

/// <summary>Logs the events of an instance.</summary>
internal sealed partial class StreamsLog(ILoggerFactory factory, string application)
{
    private readonly ILogger _logger = factory.CreateLogger("Barnabas.Streams");

    /// <summary>Returns the options with handlers that also log.</summary>
    public StreamsOptions WithLogging(StreamsOptions options)
    {
        if (options.IgnoredProperties.Count > 0)
        {
            LogIgnored(application, string.Join(", ", options.IgnoredProperties));
        }

        return options with
        {
            ConnectionFailed = options.ConnectionFailed + ConnectionFailed,
            EventRaised = Write + options.EventRaised,
            StateChanged = options.StateChanged + StateChanged,
            RestoreProgress = options.RestoreProgress + Restored,
            TasksRestarted = options.TasksRestarted + TasksRestarted,
            CommitFailed = options.CommitFailed + CommitFailed,
            ErrorHandler = options.ErrorHandler is { } handler ? error => LogIfSkipped(error, handler(error)) : null,
            SendErrorHandler =
                options.SendErrorHandler is { } sending ? error => LogIfSkipped(error, sending(error)) : null,
            FailureHandler =
                options.FailureHandler is { } failing ? error => LogIfHandled(error, failing(error)) : null,
        };
    }

    private void ConnectionFailed(ConnectionFailure failure) => LogConnection(application, failure.Error.Message);

    private void Write(ClientEvent raised)
    {
        // The application's ignored properties are logged above; its clients have others.
        if (raised.Kind != ClientEventKind.PropertiesIgnored)
        {
            LogEvent(application, (LogLevel)raised.Level, raised.Message);
        }
    }

    private void StateChanged(StreamsState state) => LogState(application, state);

    private void TasksRestarted(KafkaException cause) => LogRestart(application, cause);

    private void CommitFailed(KafkaException cause) => LogCommit(application, cause);

    private void Restored(StoreProgress progress)
    {
        if (progress.IsComplete && progress.Offset > progress.StartOffset)
        {
            LogRestored(application, progress.Store, progress.Task, progress.Offset - progress.StartOffset);
        }
    }

    /// <summary>Logs skipped records. An error that stops the instance is logged by the host.</summary>
    private ErrorResponse LogIfSkipped(ErrorContext error, ErrorResponse response)
    {
        if (response == ErrorResponse.Continue)
        {
            string record = error.Source is { } source ? $"{source.Partition} at offset {source.Offset}" : "a change";
            LogSkipped(application, error.NodeName, record, error.Exception);
        }

        return response;
    }

    private ErrorResponse LogIfSkipped(SendError error, ErrorResponse response)
    {
        if (response == ErrorResponse.Continue)
        {
            LogUnsent(
                application, error.NodeName, error.Record.Topic,
                $"{error.Context.Topic}-{error.Context.Partition} at offset {error.Context.Offset}", error.Exception);
        }

        return response;
    }

    /// <summary>Logs failures of workers. The one that stops the instance is logged by the host.</summary>
    private FailureResponse LogIfHandled(Exception failure, FailureResponse response)
    {
        if (response != FailureResponse.StopInstance)
        {
            LogFailure(application, response, failure);
        }

        return response;
    }

    [LoggerMessage(LogLevel.Warning, "{Application}: these properties have no effect: {Properties}")]
    private partial void LogIgnored(string application, string properties);

    [LoggerMessage(LogLevel.Warning, "{Application}: {Reason}")]
    private partial void LogConnection(string application, string reason);

    [LoggerMessage("{Application}: {Event}")]
    private partial void LogEvent(string application, LogLevel level, string @event);

    [LoggerMessage(LogLevel.Information, "{Application}: {State}")]
    private partial void LogState(string application, StreamsState state);

    [LoggerMessage(LogLevel.Information, "{Application}: store {Store} of task {Task} is restored, {Count} record(s)")]
    private partial void LogRestored(string application, string store, TaskId task, long count);

    [LoggerMessage(LogLevel.Warning, "{Application}: error in {Node}, skipped {Record}")]
    private partial void LogSkipped(string application, string node, string record, Exception error);

    [LoggerMessage(LogLevel.Warning, "{Application}: record from {Node} to {Topic} not written, caused by {Record}")]
    private partial void LogUnsent(string application, string node, string topic, string record, Exception error);

    [LoggerMessage(LogLevel.Warning, "{Application}: tasks restart from the last commit")]
    private partial void LogRestart(string application, Exception error);

    [LoggerMessage(LogLevel.Warning, "{Application}: offsets not committed, tasks continue")]
    private partial void LogCommit(string application, Exception error);

    [LoggerMessage(LogLevel.Error, "{Application}: a worker failed, {Response}")]
    private partial void LogFailure(string application, FailureResponse response, Exception error);
}
