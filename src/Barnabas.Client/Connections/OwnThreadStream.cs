namespace Barnabas.Client;

/// <summary>
/// Completes the reads of a socket on a thread of its own, where their callers continue, so that responses arrive
/// while the thread pool is exhausted. Allows one read at a time. The thread ends when the stream is disposed.
/// </summary>
internal sealed class OwnThreadStream : Stream
{
    private readonly TcpStream _inner;
    private readonly object _gate = new();
    private (Memory<byte> Buffer, TaskCompletionSource<int> Done)? _wanted;
    private bool _isDisposed;

    public OwnThreadStream(TcpStream inner)
    {
        _inner = inner;
        new Thread(Run) { IsBackground = true, Name = "Barnabas group" }.UnsafeStart();
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <param name="buffer">Receives the bytes.</param>
    /// <param name="cancellationToken">Closes the stream, because nothing else ends a blocking read.</param>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        TaskCompletionSource<int> done = new();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _wanted = (buffer, done);
            Monitor.Pulse(_gate);
        }

        using (cancellationToken.UnsafeRegister(static stream => ((Stream)stream!).Dispose(), this))
        {
            await ((Task)done.Task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return await done.Task.ConfigureAwait(false);
    }

    /// <summary>Completes on the caller's thread unless the socket's buffer is full.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _inner.WriteAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => _inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => _inner.Write(buffer, offset, count);

    public override void Flush() => _inner.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => _inner.FlushAsync(cancellationToken);

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.Pulse(_gate);
        }

        _inner.Dispose();
        base.Dispose(disposing);
    }

    private void Run()
    {
        while (TakeWanted() is var (buffer, done))
        {
            int count;
            try
            {
                count = _inner.Read(buffer.Span);
            }
            catch (Exception error) when (error is IOException or ObjectDisposedException)
            {
                done.SetException(error);
                continue;
            }
            catch (InvalidOperationException error)
            {
                // A stream that is disposed just then says that it does not support reading.
                done.SetException(new IOException("The connection was closed.", error));
                continue;
            }

            done.SetResult(count);
        }
    }

    private (Memory<byte> Buffer, TaskCompletionSource<int> Done)? TakeWanted()
    {
        lock (_gate)
        {
            while (_wanted is null && !_isDisposed)
            {
                Monitor.Wait(_gate);
            }

            (Memory<byte>, TaskCompletionSource<int>)? wanted = _wanted;
            _wanted = null;
            return wanted;
        }
    }
}
