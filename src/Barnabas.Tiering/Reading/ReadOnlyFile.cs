using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>Remote records in the shape of a file, so that they are scanned and sent like local ones.</summary>
public abstract class ReadOnlyFile : IDiskFile
{
    public string Path => "remote storage";

    public abstract long Length { get; }

    public abstract int Read(Span<byte> destination, long position);

    public abstract bool IsResident(long position, int count);

    public void Write(ReadOnlySpan<byte> source, long position) => throw new NotSupportedException();

    public void SetLength(long length) => throw new NotSupportedException();

    public void Reserve(long length) => throw new NotSupportedException();

    public void Sync() => throw new NotSupportedException();

    public void WriteOut() => throw new NotSupportedException();

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
    }
}
