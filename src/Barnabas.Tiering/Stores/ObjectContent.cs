using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>The bytes of an upload: memory, or the start of a file that the caller keeps open.</summary>
public sealed class ObjectContent
{
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly IDiskFile? _file;

    public ObjectContent(ReadOnlyMemory<byte> bytes) => (_bytes, Length) = (bytes, bytes.Length);

    public ObjectContent(IDiskFile file, long length) => (_file, Length) = (file, length);

    public long Length { get; }

    /// <summary>Fills the destination, or throws with <see cref="StoreError.SourceUnreadable"/>.</summary>
    public void Read(long position, Span<byte> destination)
    {
        if (_file is null)
        {
            _bytes.Span.Slice((int)position, destination.Length).CopyTo(destination);
            return;
        }

        try
        {
            if (_file.Read(destination, position) != destination.Length)
            {
                throw new StoreException(StoreError.SourceUnreadable, $"{_file.Path} was truncated during its upload.");
            }
        }
        catch (DiskException failure)
        {
            throw new StoreException(StoreError.SourceUnreadable, failure.Message, failure);
        }
    }
}
