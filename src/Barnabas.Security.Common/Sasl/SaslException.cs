using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>A login cannot be completed. The message contains no secrets.</summary>
/// <param name="isRetriable">True if the credentials may be right, and a later attempt may succeed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SaslException(string message, bool isRetriable = false, Exception? inner = null)
    : Exception(message, inner)
{
    public bool IsRetriable { get; } = isRetriable;
}
