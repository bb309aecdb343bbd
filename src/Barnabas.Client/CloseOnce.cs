namespace Barnabas.Client;

/// <summary>
/// Closes a client once, however often it is called. The token of any caller cuts it short, so that a deadline also
/// holds when the client is already being closed without one. Thread-safe.
/// </summary>
/// <param name="close">Closes the client. When its token is cancelled, it stops waiting for the cluster.</param>
internal sealed class CloseOnce(Func<CancellationToken, Task> close)
{
    private readonly Lock _gate = new();
    private (Task Task, CancellationTokenSource Hurry)? _closing;

    /// <summary>Returns the token that limits disposing; null for no other limit than the client's timeouts.</summary>
    public Func<CancellationToken>? DisposalLimit { get; set; }

    public async Task RunAsync(CancellationToken cancellation)
    {
        (Task Task, CancellationTokenSource Hurry) closing;
        lock (_gate)
        {
            closing = _closing ??= Begin(new CancellationTokenSource());
        }

        using (cancellation.UnsafeRegister(static hurry => ((CancellationTokenSource)hurry!).Cancel(), closing.Hurry))
        {
            await closing.Task.ConfigureAwait(false);
        }
    }

    public Task RunForDisposalAsync() => RunAsync(DisposalLimit?.Invoke() ?? CancellationToken.None);

    private (Task, CancellationTokenSource) Begin(CancellationTokenSource hurry) => (CloseAsync(hurry.Token), hurry);

    private async Task CloseAsync(CancellationToken hurry)
    {
        // Not under the lock.
        await CallerContext.SwitchToThreadPool();
        await close(hurry).ConfigureAwait(false);
    }
}
