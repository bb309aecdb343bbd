using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>An error of the Kerberos library, with its explanation.</summary>
/// <param name="isRetriable">True if another attempt with the same credentials may succeed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KerberosException(string message, bool isRetriable = false) : Exception(message)
{
    public bool IsRetriable { get; } = isRetriable;
}
