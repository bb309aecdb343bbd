namespace Barnabas.Platform;

/// <summary>
/// The stream below an <c>SslStream</c>. Writes complete at once; a read without input waits for
/// <see cref="Advance"/>.
/// </summary>
internal sealed class WireStream(TlsWire wire) : Stream
{
    private Memory<byte> _destination;
    private volatile TaskCompletionSource<int>? _waiting;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Feeds an operation until it has completed, which returns true, or has taken all input.</summary>
    public bool Advance(Task operation)
    {
        SpinWait spin = default;
        while (!operation.IsCompleted)
        {
            if (_waiting is not { } waiting)
            {
                // Normally the continuations have run within SetResult, but the runtime may choose another thread.
                spin.SpinOnce();
            }
            else if (wire.HasInput)
            {
                _waiting = null;
                waiting.SetResult(wire.Pull(_destination.Span));
            }
            else
            {
                return false;
            }
        }

        return true;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (wire.HasInput)
        {
            return new ValueTask<int>(wire.Pull(buffer.Span));
        }

        TaskCompletionSource<int> waiting = new();
        _destination = buffer;
        _waiting = waiting;
        return new ValueTask<int>(waiting.Task);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        wire.Push(buffer.Span);
        return default;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => wire.Push(buffer);

    public override void Write(byte[] buffer, int offset, int count) => wire.Push(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
