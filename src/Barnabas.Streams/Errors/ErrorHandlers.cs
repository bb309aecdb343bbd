using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Calls the application's error handler, and writes failed records to the dead letter topic.</summary>
internal sealed class ErrorHandlers(
    TaskContext task, Func<ErrorContext, ErrorResponse>? handler, Func<RecordContext, string?>? deadLetterTopicOf)
{
    /// <summary>
    /// Whether the record is skipped at this node. Used in exception filters: if the answer is no, the exception passes
    /// through the parent nodes, whose filters then give the same answer without calling the handler again.
    /// </summary>
    public bool Skips(ErrorStage stage, string nodeName, in ConsumeResult? source, Exception exception)
    {
        if (ReferenceEquals(exception, task.Fatal?.Exception) || IsDamage(exception))
        {
            return false;
        }

        ErrorContext error = new(stage, nodeName, task.Id, source, exception);
        ErrorResponse response = handler?.Invoke(error) ?? ErrorResponse.Fail;
        if (source is { } record && deadLetterTopicOf is not null)
        {
            RecordContext context = new(
                record.Partition.Topic, record.Partition.Partition, record.Offset.Value, record.TimestampMs,
                record.Headers);
            if (deadLetterTopicOf(context) is { } topic)
            {
                task.Send(DeadLetter.Of(topic, context, record, exception, response == ErrorResponse.Fail));
            }
        }

        if (response == ErrorResponse.Continue)
        {
            return true;
        }

        task.Fatal = error;
        return false;
    }

    private static bool IsDamage(Exception? error) =>
        error is not null && (error is StoreDamagedException || IsDamage(error.InnerException));
}
