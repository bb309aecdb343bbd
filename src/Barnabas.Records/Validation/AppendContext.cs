using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>The circumstances of an append.</summary>
/// <param name="NextOffset">The log end offset: the offset of the first record.</param>
/// <param name="NowMs">The leader's wall clock.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct AppendContext(
    AppendOrigin Origin, Offset NextOffset, LeaderEpoch LeaderEpoch, long NowMs)
{
    /// <summary>Limits what the thread may expand; null if it has the time.</summary>
    public ExpansionBudget? Budget { get; init; }

    /// <summary>Only together with a <see cref="Budget"/>. Not called for a batch without compression.</summary>
    public RecordInspector? Inspector { get; init; }
}
