using Barnabas.Kernel;
using Microsoft.Win32.SafeHandles;

namespace Barnabas.Platform;

/// <summary>An open file of <see cref="PortableDisk"/>.</summary>
internal sealed class PortableFile(string path, SafeFileHandle handle) : IDiskFile
{
    public string Path { get; } = path;

    public long Length
    {
        get
        {
            try
            {
                return RandomAccess.GetLength(handle);
            }
            catch (Exception failure) when (DiskFailure.IsOfFileSystem(failure))
            {
                throw DiskFailure.FromException(failure, "asking for the length", Path);
            }
        }
    }

    public int Read(Span<byte> destination, long position)
    {
        try
        {
            int done = 0;
            while (done < destination.Length)
            {
                int count = RandomAccess.Read(handle, destination[done..], position + done);
                if (count == 0)
                {
                    break;
                }

                done += count;
            }

            return done;
        }
        catch (Exception failure) when (DiskFailure.IsOfFileSystem(failure))
        {
            throw DiskFailure.FromException(failure, "read", Path);
        }
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        try
        {
            RandomAccess.Write(handle, source, position);
        }
        catch (Exception failure) when (DiskFailure.IsOfFileSystem(failure))
        {
            throw DiskFailure.FromException(failure, "write", Path);
        }
        catch (ArgumentOutOfRangeException) when (position >= 0)
        {
            throw TooLarge("write");
        }
    }

    public void SetLength(long length)
    {
        try
        {
            RandomAccess.SetLength(handle, length);
        }
        catch (Exception failure) when (DiskFailure.IsOfFileSystem(failure))
        {
            throw DiskFailure.FromException(failure, "setting the length", Path);
        }
        catch (ArgumentOutOfRangeException) when (length >= 0)
        {
            throw TooLarge("setting the length");
        }
    }

    public void Reserve(long length)
    {
    }

    public void Sync()
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsFiles.Sync(handle, Path);
        }
        else
        {
            UnixFiles.Sync(handle, Path);
        }
    }

    public void WriteOut()
    {
    }

    public bool IsResident(long position, int count) => true;

    public void Dispose() => handle.Dispose();

    /// <summary>The class library reports EFBIG as a wrong argument.</summary>
    private DiskException TooLarge(string action) => new(DiskError.NoSpace, Path, $"{action} failed: File too large");
}
