using System.Buffers;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Writes the requests of one connection in order, one at a time. A caller that adds a request while no write is in
/// progress writes it on its own thread, which avoids a thread switch; requests added meanwhile are written on the
/// thread pool. Thread-safe.
/// </summary>
/// <param name="stream">The stream, owned by the connection. Closing it ends a pending write.</param>
/// <param name="completed">
/// Called when a request without a response has been written, or with the reason why it was not.
/// </param>
/// <param name="failed">Called once when a write fails; nothing is written afterwards.</param>
internal sealed class RequestWriter(
    Stream stream, Action<PendingRequest, KafkaException?> completed, Action<Exception> failed)
{
    private readonly Lock _gate = new();
    private readonly Queue<OutboundFrame> _waiting = new();
    private bool _isWriting;

    /// <summary>False if the thread that writes also writes the requests that are added meanwhile.</summary>
    public bool UsesThreadPool { get; init; } = true;

    /// <summary>
    /// Adds a request to the queue, which determines its order. The caller must call <see cref="Start"/> afterwards.
    /// </summary>
    public void Add(OutboundFrame frame)
    {
        lock (_gate)
        {
            _waiting.Enqueue(frame);
        }
    }

    /// <summary>
    /// Writes the queued requests unless a write is already in progress. Must not be called under a lock, because it
    /// writes to the socket.
    /// </summary>
    public void Start()
    {
        lock (_gate)
        {
            if (_isWriting)
            {
                return;
            }

            _isWriting = true;
        }

        _ = WriteAsync();
    }

    /// <summary>Discards the requests that have not been written. No request may be added afterwards.</summary>
    public void Close(KafkaException reason)
    {
        while (TryTake(out OutboundFrame left))
        {
            ArrayPool<byte>.Shared.Return(left.Buffer);
            Complete(left, reason);
        }
    }

    private bool TryTake(out OutboundFrame frame)
    {
        lock (_gate)
        {
            return _waiting.TryDequeue(out frame);
        }
    }

    private bool TryTakeNext(out OutboundFrame frame)
    {
        lock (_gate)
        {
            return _isWriting = _waiting.TryDequeue(out frame);
        }
    }

    private async Task WriteAsync()
    {
        bool isCaller = true;
        while (TryTakeNext(out OutboundFrame frame))
        {
            if (!isCaller && UsesThreadPool)
            {
                // The calling thread writes only its own request; the thread pool writes the others.
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }

            isCaller = false;
            if (!await TryWriteAsync(frame).ConfigureAwait(false))
            {
                return;
            }
        }
    }

    private async ValueTask<bool> TryWriteAsync(OutboundFrame frame)
    {
        try
        {
            await stream.WriteAsync(frame.Buffer.AsMemory(0, frame.Length)).ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            Complete(frame, new KafkaException(
                ErrorCode.NetworkException, $"the connection was lost: {error.Message}", inner: error));
            failed(error);
            return false;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(frame.Buffer);
        }

        Complete(frame, null);
        return true;
    }

    private void Complete(OutboundFrame frame, KafkaException? error)
    {
        if (frame.CompleteOnWrite is { } request)
        {
            completed(request, error);
        }
    }
}
