namespace Barnabas.Operations;

/// <summary>The end of the time for some requests, which unlike a cancellation is a result.</summary>
internal sealed class Deadline : IDisposable
{
    private readonly CancellationTokenSource _timer;
    private readonly CancellationTokenSource _either;

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        (Timeout, Cancellation) = (timeout, cancellation);
        _timer = new CancellationTokenSource(timeout, time);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_timer.Token, cancellation);
        Token = _either.Token;
    }

    public TimeSpan Timeout { get; }

    /// <summary>The caller's token.</summary>
    public CancellationToken Cancellation { get; }

    /// <summary>Cancelled by the timeout, by the caller, and by disposal.</summary>
    public CancellationToken Token { get; }

    public void Dispose()
    {
        _either.Cancel();
        _either.Dispose();
        _timer.Dispose();
    }
}
