namespace Barnabas.Operations;

/// <summary>An operation is impossible or would be unsafe. The message tells the user why, and what to do.</summary>
public sealed class OperationException(string message) : Exception(message);
