using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>A JAAS configuration cannot be read. The message quotes none of it, because it contains secrets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JaasException(string message) : Exception(message);
