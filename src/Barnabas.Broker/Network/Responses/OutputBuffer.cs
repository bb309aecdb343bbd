using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Responses to be sent: bytes, and between them regions of log files that are sent by the kernel. Pooled. Not
/// thread-safe.
/// </summary>
internal sealed class OutputBuffer
{
    /// <summary>
    /// Regions up to this size are copied into the buffer, unless the caller names another one: a region of its own
    /// needs three system calls instead of one.
    /// </summary>
    public const int CopiedBytesMax = 8 * 1024;

    /// <summary>
    /// A response contains at most so many copies of the maximum size, so that many small regions do not fill the
    /// memory.
    /// </summary>
    private const int CopiesMax = 8;

    private FileMark[] _files = [];
    private int _fileCount;
    private int _frameStart;
    private long _frameFileBytes;
    private int _frameCopied;

    private int _sent;
    private int _nextFile;
    private int _sentOfFile;

    /// <summary>
    /// The bytes to be sent, in order. File regions are sent at the positions where they were appended.
    /// </summary>
    public ReplyBuffer Bytes { get; } = new();

    /// <summary>Unsent bytes in memory; file regions need none.</summary>
    public int MemoryBytes => Bytes.Length - _sent;

    /// <summary>The next buffer of the same connection.</summary>
    public OutputBuffer? Next { get; set; }

    /// <summary>Begins a response: reserves its length field and writes the header.</summary>
    public void BeginFrame(int correlationId, short responseHeaderVersion)
    {
        _frameStart = Bytes.BeginFrame(correlationId, responseHeaderVersion);
        _frameFileBytes = 0;
        _frameCopied = 0;
    }

    /// <summary>Ends the response; returns how many of its bytes are in memory.</summary>
    public int EndFrame()
    {
        Bytes.EndFrame(_frameStart, _frameFileBytes);
        return Bytes.Length - _frameStart;
    }

    /// <summary>
    /// Appends a region of a file. The file is released once the region was sent, or by <see cref="Clear"/>.
    /// </summary>
    /// <param name="copiedMax">Up to this size it is copied into the buffer.</param>
    public void AppendFile(FileRegion region, int copiedMax = CopiedBytesMax)
    {
        if (region.Count <= copiedMax && _frameCopied <= (copiedMax * CopiesMax) - region.Count && TryCopy(region))
        {
            _frameCopied += region.Count;
            region.File.Release();
            return;
        }

        if (_fileCount == _files.Length)
        {
            Array.Resize(ref _files, Math.Max(8, _files.Length * 2));
        }

        _files[_fileCount++] = new FileMark(Bytes.Length, region);
        _frameFileBytes += region.Count;
    }

    /// <summary>
    /// Sends as much as the peer accepts. <see cref="IoStatus.Done"/> means everything was sent; after
    /// <see cref="IoStatus.WouldBlock"/> the next call continues. <see cref="IoStatus.Closed"/> is also returned if a
    /// file is shorter than its region, because a response that was partly sent cannot be corrected.
    /// </summary>
    public IoStatus SendTo(IConnection connection)
    {
        while (true)
        {
            int end = _nextFile < _fileCount ? _files[_nextFile].At : Bytes.Length;
            while (_sent < end)
            {
                IoResult result = connection.Send(
                    Bytes.Written.Span[_sent..end], more: _nextFile < _fileCount);
                if (result.Status != IoStatus.Done)
                {
                    return result.Status;
                }

                _sent += result.Count;
            }

            if (_nextFile == _fileCount)
            {
                return IoStatus.Done;
            }

            IoStatus sent = SendFile(connection, _files[_nextFile].Region);
            if (sent != IoStatus.Done)
            {
                return sent;
            }

            _files[_nextFile].Region.File.Release();
            _nextFile++;
            _sentOfFile = 0;
        }
    }

    /// <summary>Removes everything, and releases the files that were not sent.</summary>
    public void Clear()
    {
        for (int i = _nextFile; i < _fileCount; i++)
        {
            _files[i].Region.File.Release();
        }

        // The entries would keep segments alive.
        Array.Clear(_files, 0, _fileCount);
        Bytes.Reset();
        _fileCount = 0;
        _sent = 0;
        _nextFile = 0;
        _sentOfFile = 0;
        Next = null;
    }

    /// <summary>False if the bytes are not in the page cache or cannot be read; nothing was appended then.</summary>
    private bool TryCopy(FileRegion region)
    {
        Span<byte> copy = Bytes.Reserve(region.Count);
        try
        {
            if (region.File.File.ReadNow(copy, region.Position) == region.Count)
            {
                return true;
            }
        }
        catch (DiskException)
        {
            // Sending it from the file will fail, too, and report the error.
        }

        Bytes.GiveBack(region.Count);
        return false;
    }

    private IoStatus SendFile(IConnection connection, FileRegion region)
    {
        while (_sentOfFile < region.Count)
        {
            IoResult result = region.File.File is RemoteBatches remote
                ? connection.Send(remote.Bytes.Slice((int)region.Position, region.Count)[_sentOfFile..], more: false)
                : connection.SendFile(region.File.File, region.Position + _sentOfFile, region.Count - _sentOfFile);
            if (result.Status != IoStatus.Done)
            {
                return result.Status;
            }

            if (result.Count == 0)
            {
                return IoStatus.Closed;
            }

            _sentOfFile += result.Count;
        }

        return IoStatus.Done;
    }

    private readonly record struct FileMark(int At, FileRegion Region);
}
