namespace Barnabas.Streams;

/// <summary>
/// The stores of a task on disk are corrupt. No error of a record: it is not passed to the application's error handler,
/// which could skip every record that needs the damaged part.
/// </summary>
internal sealed class StoreDamagedException(InvalidDataException cause) : StreamsException(cause.Message, cause);
