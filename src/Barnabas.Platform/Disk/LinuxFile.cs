using Barnabas.Kernel;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>
/// An open file on Linux. Each call is one system call on the caller's thread, repeated after partial reads and writes.
/// </summary>
internal sealed unsafe class LinuxFile(string path, SafeFileHandle handle) : IDiskFile
{
    private const int FromEnd = 2;
    private const int KeepSize = 1;
    private const int NoWait = 8;
    private const int CacheStatisticsNumber = 451;

    /// <summary>The default read-ahead window of the kernel.</summary>
    private const int ProbeBytes = 128 * 1024;

    // SYNC_FILE_RANGE_WAIT_BEFORE, WRITE and WAIT_AFTER.
    private const uint WriteAndWait = 1 | 2 | 4;

    // About a millisecond of a disk's time.
    private const int WriteOutStep = 1024 * 1024;

    // POSIX_FADV_DONTNEED. A step takes less than a millisecond of a processor.
    private const int DontNeed = 4;
    private const int EvictionStep = 8 * 1024 * 1024;
    private const uint EvictionPauseMicroseconds = 100;

    private CacheHints _hints;

    public string Path { get; } = path;

    /// <summary>For sendfile.</summary>
    public SafeFileHandle Handle { get; } = handle;

    /// <summary>A segment that may not be written is opened for reading instead.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary><c>preadv2</c> with RWF_NOWAIT. Tests replace it by that of other kernels.</summary>
    public Func<SafeFileHandle, Span<byte>, long, nint> ReadCached { get; init; } = ReadWithoutWaiting;

    public long Length
    {
        get
        {
            // All reads and writes use explicit positions, so seeking has no side effect.
            long length = Libc.Seek(Handle, 0, FromEnd);
            return length >= 0 ? length : throw DiskFailure.FromErrno(Errno.Last, "lseek", Path);
        }
    }

    public int Read(Span<byte> destination, long position)
    {
        fixed (byte* start = destination)
        {
            int done = 0;
            while (done < destination.Length)
            {
                nint count = Libc.ReadAt(Handle, start + done, (nuint)(destination.Length - done), position + done);
                if (count == 0)
                {
                    break;
                }

                if (count < 0)
                {
                    ThrowUnlessInterrupted("pread");
                    continue;
                }

                done += (int)count;
            }

            return done;
        }
    }

    public int ReadNow(Span<byte> destination, long position)
    {
        int done = 0;
        while (done < destination.Length)
        {
            nint count = ReadCached(Handle, destination[done..], position + done);
            if (count == 0)
            {
                return IsEnd(position + done) ? done : Miss();
            }

            if (count > 0)
            {
                done += (int)count;
                continue;
            }

            switch (Errno.Last)
            {
                // The kernel has started to read the missing page, which counts as cached from now on.
                case Errno.TryAgain:
                    return Miss();
                case Errno.NotSupported or Errno.NotImplemented:
                    return Read(destination, position);
                default:
                    ThrowUnlessInterrupted("preadv2");
                    break;
            }
        }

        return done;
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        RequireWritable();
        fixed (byte* start = source)
        {
            int done = 0;
            while (done < source.Length)
            {
                nint count = Libc.WriteAt(Handle, start + done, (nuint)(source.Length - done), position + done);
                if (count < 0)
                {
                    ThrowUnlessInterrupted("pwrite");
                    continue;
                }

                done += (int)count;
            }
        }

        _hints.OnWrite(position, Environment.TickCount64);
    }

    public void SetLength(long length)
    {
        RequireWritable();
        while (Libc.Truncate(Handle, length) < 0)
        {
            ThrowUnlessInterrupted("ftruncate");
        }
    }

    public void Reserve(long length)
    {
        if (length <= 0)
        {
            return;
        }

        RequireWritable();
        while (Libc.Allocate(Handle, KeepSize, 0, length) < 0)
        {
            if (Errno.Last is Errno.NotSupported or Errno.NotImplemented)
            {
                return;
            }

            ThrowUnlessInterrupted("fallocate");
        }
    }

    // fdatasync also writes a changed length, which is the only metadata needed to read the data back.
    public void Sync()
    {
        _hints.OnWrittenBack();
        // Not repeated on EINTR: after any error the state of the dirty pages is unknown.
        if (Libc.SyncData(Handle) < 0)
        {
            throw DiskFailure.FromErrno(Errno.Last, "fdatasync", Path);
        }
    }

    public void WriteOut()
    {
        _hints.OnWrittenBack();
        long length = Length;
        for (long position = 0; position < length; position += WriteOutStep)
        {
            if (Libc.SyncRange(Handle, position, WriteOutStep, WriteAndWait) == 0)
            {
                continue;
            }

            if (Errno.Last is Errno.NotSupported or Errno.NotImplemented)
            {
                return;
            }

            // As final as a failed sync: the kernel reports a lost page only once.
            throw DiskFailure.FromErrno(Errno.Last, "sync_file_range", Path);
        }
    }

    /// <summary>See <see cref="IDisk.EvictFromCache"/>. Skips dirty pages, which would be written first.</summary>
    public void Evict()
    {
        long length = Length;
        for (long position = 0; position + EvictionStep <= length; position += EvictionStep)
        {
            CacheRange range = new() { Position = (ulong)position, Count = EvictionStep };
            CacheCounts counts;
            if (Libc.CacheStatistics(CacheStatisticsNumber, Handle, &range, &counts, 0) != 0
                || (counts.Cached > 0 && counts.Dirty == 0))
            {
                _ = Libc.AdviseFile(Handle, position, EvictionStep, DontNeed);
                _ = Libc.Sleep(EvictionPauseMicroseconds);
            }
        }
    }

    public bool IsResident(long position, int count)
    {
        if (count <= 0 || IsJustWritten(position))
        {
            return true;
        }

        CacheRange range = new() { Position = (ulong)position, Count = (ulong)count };
        CacheCounts counts;
        if (Libc.CacheStatistics(CacheStatisticsNumber, Handle, &range, &counts, 0) == 0)
        {
            ulong pageSize = (ulong)Environment.SystemPageSize;
            ulong first = (ulong)position / pageSize;
            ulong last = ((ulong)position + (ulong)count - 1) / pageSize;
            ulong pages = last - first + 1;
            if (counts.Cached < pages)
            {
                _hints.OnMiss();
                return false;
            }

            if (_hints.IsNeverLoaded || Math.Max(counts.Dirty, counts.WritingBack) >= pages)
            {
                return true;
            }
        }
        else if (!CanReadNow(position))
        {
            // Not available before Linux 6.5 or in some sandboxes: rely on the probes.
            return false;
        }

        // A page that is still being read from the device counts as cached, but sending it would wait. Pages are read
        // in file order, one read-ahead window at a time, so it is enough to check the last bytes of each window.
        for (long at = position + ProbeBytes; at < position + count; at += ProbeBytes)
        {
            if (!CanReadNow(at - 1))
            {
                return false;
            }
        }

        return CanReadNow(position + count - 1);
    }

    public bool IsJustWritten(long position) => _hints.IsFresh(position, Environment.TickCount64);

    public void Dispose() => Handle.Dispose();

    private static nint ReadWithoutWaiting(SafeFileHandle file, Span<byte> destination, long position)
    {
        fixed (byte* start = destination)
        {
            IoVector vector = new() { Start = start, Count = (nuint)destination.Length };
            return Libc.ReadVectorAt(file, &vector, 1, position, NoWait);
        }
    }

    private int Miss()
    {
        _hints.OnMiss();
        return IDiskFile.WouldWait;
    }

    // Also true if the file system does not support non-blocking reads, like tmpfs.
    private bool CanReadNow(long position)
    {
        nint count = ReadCached(Handle, stackalloc byte[1], position);
        return count == 0 ? IsEnd(position) : count > 0 || Errno.Last != Errno.TryAgain;
    }

    // Linux 5.9 and 5.10 may return 0 instead of EAGAIN for a page that is not cached (readv(2), BUGS).
    private bool IsEnd(long position) => position >= Length;

    // The kernel would report a bad file descriptor or an invalid argument.
    private void RequireWritable()
    {
        if (IsReadOnly)
        {
            throw new DiskException(
                DiskError.NotPermitted, Path, "writing failed: Permission denied, or the file system is read-only");
        }
    }

    private void ThrowUnlessInterrupted(string call)
    {
        int error = Errno.Last;
        if (error != Errno.Interrupted)
        {
            throw DiskFailure.FromErrno(error, call, Path);
        }
    }
}
