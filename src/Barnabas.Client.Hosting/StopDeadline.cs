namespace Barnabas.Client.Hosting;

/// <summary>
/// Divides the time that a host has for stopping (<c>HostOptions.ShutdownTimeout</c>). Running handlers get most of it.
/// The last quarter, at most five seconds, is kept for committing, leaving groups and delivering records. Thread-safe.
/// </summary>
internal sealed class StopDeadline(TimeSpan timeout) : IDisposable
{
    private static readonly TimeSpan ReserveMax = TimeSpan.FromSeconds(5);

    /// <summary>What a client still gets if others have used up the time: enough for a cluster that answers.</summary>
    private static readonly TimeSpan LastChance = TimeSpan.FromMilliseconds(500);

    // Not disposed: clients ask for their tokens while the container is disposed, in any order with this object.
    private readonly CancellationTokenSource _begun = new();
    private readonly CancellationTokenSource _cancelHandlers = new();
    private readonly CancellationTokenSource _abandonHandlers = new();
    private readonly CancellationTokenSource _closeConsumers = new();
    private readonly CancellationTokenSource _expired = new();
    private int _hasBegun;

    /// <summary>Cancelled when stopping begins: no further records are started.</summary>
    public CancellationToken Begun => _begun.Token;

    /// <summary>When running handlers are cancelled, and when nobody waits for them any more.</summary>
    public (CancellationToken Cancel, CancellationToken Abandon) Handlers =>
        (_cancelHandlers.Token, _abandonHandlers.Token);

    /// <summary>Starts the clock, unless it runs.</summary>
    /// <param name="host">The token of the host; ends all waiting if it is cancelled before the timeout.</param>
    public void Begin(CancellationToken host)
    {
        host.UnsafeRegister(static deadline => ((StopDeadline)deadline!).Expire(), this);
        if (Interlocked.Exchange(ref _hasBegun, 1) != 0)
        {
            return;
        }

        // Longer timeouts than timers accept count as none.
        if (timeout >= TimeSpan.Zero && timeout.TotalMilliseconds < int.MaxValue)
        {
            TimeSpan reserve = timeout / 4 < ReserveMax ? timeout / 4 : ReserveMax;
            _cancelHandlers.CancelAfter(timeout - reserve);
            _abandonHandlers.CancelAfter(timeout - (reserve * 0.75));
            _closeConsumers.CancelAfter(timeout - (reserve * 0.4));
            _expired.CancelAfter(timeout - (reserve * 0.1));
        }

        _begun.Cancel();
    }

    /// <summary>The limit for closing a consumer. Starts the clock if the host is disposed without stopping.</summary>
    public CancellationToken ForConsumer() => Limit(_closeConsumers);

    /// <summary>The same for a producer, which is closed after the consumers whose handlers may use it.</summary>
    public CancellationToken ForProducer() => Limit(_expired);

    /// <summary>For a host that is disposed without stopping, which does not wait for handlers.</summary>
    public void Dispose()
    {
        Begin(CancellationToken.None);
        _cancelHandlers.Cancel();
    }

    private CancellationToken Limit(CancellationTokenSource limit)
    {
        Begin(CancellationToken.None);
        return (limit.IsCancellationRequested ? new CancellationTokenSource(LastChance) : limit).Token;
    }

    private void Expire()
    {
        _cancelHandlers.Cancel();
        _abandonHandlers.Cancel();
        _closeConsumers.Cancel();
        _expired.Cancel();
    }
}
