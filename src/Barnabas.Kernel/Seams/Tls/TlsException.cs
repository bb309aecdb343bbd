using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>TLS cannot be set up as configured. The message is for the operator and contains no secret.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TlsException(string message) : Exception(message);
