using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>A file of <see cref="ReopeningDisk"/>. Calls wait while it is closed for a rename.</summary>
internal sealed class ReopeningFile(IDiskFile file, FileOpening opening, Action<ReopeningFile> disposed) : IDiskFile
{
    private readonly object _gate = new();
    private IDiskFile _file = file;
    private State _state;
    private int _calls;
    private DiskException? _reopenFailure;

    private enum State
    {
        Open,
        Suspended,
        Disposed,
    }

    public string Path { get; } = file.Path;

    public long Length
    {
        get
        {
            using Use use = Begin();
            return use.File.Length;
        }
    }

    public int Read(Span<byte> destination, long position)
    {
        using Use use = Begin();
        return use.File.Read(destination, position);
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        using Use use = Begin();
        use.File.Write(source, position);
    }

    public void SetLength(long length)
    {
        using Use use = Begin();
        use.File.SetLength(length);
    }

    public void Reserve(long length)
    {
        using Use use = Begin();
        use.File.Reserve(length);
    }

    public void Sync()
    {
        using Use use = Begin();
        use.File.Sync();
    }

    public void WriteOut()
    {
        using Use use = Begin();
        use.File.WriteOut();
    }

    public bool IsResident(long position, int count)
    {
        using Use use = Begin();
        return use.File.IsResident(position, count);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _state = State.Disposed;
            _file.Dispose();
            Monitor.PulseAll(_gate);
        }

        disposed(this);
    }

    /// <summary>Waits for the running calls, and closes the file.</summary>
    public void Suspend()
    {
        lock (_gate)
        {
            _state = _state == State.Open ? State.Suspended : _state;
            while (_calls > 0)
            {
                Monitor.Wait(_gate);
            }

            _file.Dispose();
        }
    }

    /// <summary>If the file cannot be opened, its next calls report that.</summary>
    public void Resume(IDisk disk, string path)
    {
        lock (_gate)
        {
            if (_state != State.Suspended)
            {
                return;
            }

            _state = State.Open;
            Monitor.PulseAll(_gate);
            try
            {
                _file = disk.Open(path, opening == FileOpening.Read ? FileOpening.Read : FileOpening.ReadWrite);
            }
            catch (DiskException failure)
            {
                _reopenFailure = failure;
            }
        }
    }

    private Use Begin()
    {
        lock (_gate)
        {
            while (_state == State.Suspended)
            {
                Monitor.Wait(_gate);
            }

            if (_reopenFailure is { } failure)
            {
                throw new DiskException(DiskError.Failed, Path, $"lost in a rename: {failure.Message}", failure);
            }

            _calls++;
            return new Use(this);
        }
    }

    private readonly ref struct Use(ReopeningFile owner)
    {
        public IDiskFile File => owner._file;

        public void Dispose()
        {
            lock (owner._gate)
            {
                if (--owner._calls == 0 && owner._state != State.Open)
                {
                    Monitor.PulseAll(owner._gate);
                }
            }
        }
    }
}
