using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>Reads the headers of the whole batches in a region of a log, with a buffer of the caller.</summary>
/// <param name="mayWait">If false, it ends at data that is not in memory.</param>
public ref struct RegionBatches(FileRegion region, Span<byte> buffer, bool mayWait)
{
    private BatchScanner _scanner = new(
        region.File.File, buffer, region.Position, region.Position + region.Count, mayWait);

    /// <summary>Only its header is sure to be there.</summary>
    public readonly RecordBatch Current => _scanner.Current;

    /// <summary>The position of the current batch in the file.</summary>
    public readonly long Position => _scanner.Position;

    /// <summary>True if it has ended because it must not wait for the device.</summary>
    public readonly bool IsCold => _scanner.End == ScanEnd.NotInMemory;

    /// <exception cref="DiskException">The file cannot be read.</exception>
    public bool MoveNext() => _scanner.MoveNext();
}
