using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A range of a log segment that will be sent in a response. The owner of a region has acquired its file once and must
/// release it once.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct FileRegion(SharedDiskFile File, long Position, int Count);
