using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// An open file. Calls block and throw <see cref="DiskException"/>. Reads are thread-safe; writes,
/// <see cref="SetLength"/> and <see cref="Reserve"/> need a single writer at a time.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IDiskFile : IDisposable
{
    /// <summary>What <see cref="ReadNow"/> returns instead of a count.</summary>
    const int WouldWait = -1;

    string Path { get; }

    /// <summary>The length in bytes now, as the file system knows it.</summary>
    long Length { get; }

    /// <summary>
    /// Reads from a position. Fewer bytes than <paramref name="destination"/> holds mean the end of the file.
    /// </summary>
    int Read(Span<byte> destination, long position);

    /// <summary>
    /// As <see cref="Read"/>, but returns <see cref="WouldWait"/> instead of waiting for the device. A file that does
    /// not support this waits.
    /// </summary>
    int ReadNow(Span<byte> destination, long position) =>
        IsResident(position, destination.Length) ? Read(destination, position) : WouldWait;

    /// <summary>Writes all bytes at a position. If it throws, any prefix of them may have been written.</summary>
    void Write(ReadOnlySpan<byte> source, long position);

    void SetLength(long length);

    /// <summary>
    /// Reserves blocks up to a length without changing the file's length, so that a full disk is detected here and not
    /// during a write. Does nothing if the file system does not support it.
    /// </summary>
    void Reserve(long length);

    /// <summary>
    /// Makes data and length durable. If it throws, the state of unsynced data is unknown, because the kernel may have
    /// dropped the dirty pages: the caller takes the log directory offline and does not retry.
    /// </summary>
    void Sync();

    /// <summary>
    /// Writes dirty pages to the device in small portions, so that other users of the device are not delayed much. Does
    /// not make anything durable, but shortens the <see cref="Sync"/> that follows. Its errors are as final as those of
    /// <see cref="Sync"/>.
    /// </summary>
    void WriteOut();

    /// <summary>
    /// True if the range is probably in the page cache, so that reading it will not wait for the device.
    /// </summary>
    bool IsResident(long position, int count);

    /// <summary>
    /// True if the bytes from this position on were appended a moment ago, and so are still in the page cache. Costs no
    /// system call. False if that is unknown.
    /// </summary>
    bool IsJustWritten(long position) => false;
}
