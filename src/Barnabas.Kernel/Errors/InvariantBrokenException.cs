using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>An <see cref="Invariant"/> did not hold: a bug in this program, never a consequence of its input.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class InvariantBrokenException(string expression)
    : Exception($"An invariant does not hold: {expression}")
{
    /// <summary>The condition as written in the source.</summary>
    public string Expression { get; } = expression;
}
