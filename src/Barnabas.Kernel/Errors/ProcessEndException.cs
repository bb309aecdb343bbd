using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The process ends here. Thrown only by simulated seams, which cannot end a real process. Top-level exception handlers
/// must not catch it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ProcessEndException(string message) : Exception(message);
