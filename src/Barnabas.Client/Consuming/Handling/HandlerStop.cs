using System.Runtime.ExceptionServices;

namespace Barnabas.Client;

/// <summary>
/// How one call of <c>ForEachAsync</c> stops: first no further records are started, then running handlers are
/// cancelled. Only a <see cref="HandlerControl.Grace"/> leaves time between the two. Thread-safe.
/// </summary>
internal sealed class HandlerStop : IDisposable
{
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenSource _starting;
    private readonly CancellationTokenSource _running;
    private ExceptionDispatchInfo? _failure;

    public HandlerStop(HandlerControl control, CancellationToken cancellation)
    {
        _cancellation = cancellation;
        _starting = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Starting = _starting.Token;
        _running = CancellationTokenSource.CreateLinkedTokenSource(control.Grace?.Cancel ?? Starting);
        Running = _running.Token;
        Abandon = control.Grace?.Abandon ?? CancellationToken.None;
    }

    /// <summary>Cancelled when no further records are to be started.</summary>
    public CancellationToken Starting { get; }

    /// <summary>The token for handlers.</summary>
    public CancellationToken Running { get; }

    /// <summary>Cancelled when there is no time left to wait for handlers.</summary>
    public CancellationToken Abandon { get; }

    /// <summary>The first exception of a handler before the stop; null for none.</summary>
    public ExceptionDispatchInfo? Failure => Volatile.Read(ref _failure);

    /// <summary>The first exception of any type stops all handlers and is rethrown to the caller.</summary>
    public async Task FailAsync(Exception error)
    {
        if (!Starting.IsCancellationRequested)
        {
            Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
            await _starting.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Call when polling has ended. Running handlers are cancelled unless they have time to finish.</summary>
    public async Task BeginAsync()
    {
        await _starting.CancelAsync().ConfigureAwait(false);
        if (!_cancellation.IsCancellationRequested)
        {
            await _running.CancelAsync().ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _running.Dispose();
        _starting.Dispose();
    }
}
