using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// Looks at the records of a compressed batch while they are decompressed anyway. False refuses the batch as an
/// <see cref="ExpansionBudget"/> does, so that the caller decides on it elsewhere.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate bool RecordInspector(RecordReader records);
