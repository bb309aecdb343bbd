namespace Barnabas.Tiering;

/// <summary>A call to a remote store failed. The message is meant for operators and contains no secret.</summary>
public sealed class StoreException(StoreError error, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public StoreError Error { get; } = error;
}
