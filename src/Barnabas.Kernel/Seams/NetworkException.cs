using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>A listener could not be opened.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkException(string message) : Exception(message);
