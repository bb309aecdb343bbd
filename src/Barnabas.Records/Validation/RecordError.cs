using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>An invalid record of a refused batch (KIP-467).</summary>
/// <param name="Index">The index of the record in the batch, from 0.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RecordError(int Index, string Message);
