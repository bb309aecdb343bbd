namespace Barnabas.Client;

/// <summary>
/// The time limit of the single attempt to leave a group. If that fails, the coordinator removes the member after the
/// session timeout.
/// </summary>
internal sealed class LeaveLimit : IDisposable
{
    /// <summary>
    /// What remains after the caller has cancelled: enough for a coordinator that answers. Applications often close a
    /// consumer with the very token that has stopped it, and the group should not have to wait for that member.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _limit;
    private readonly CancellationTokenRegistration _shortening;

    public LeaveLimit(TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        _limit = new CancellationTokenSource(limit, time);
        _shortening = cancellation.UnsafeRegister(
            static source => ((CancellationTokenSource)source!).CancelAfter(Grace), _limit);
    }

    public CancellationToken Token => _limit.Token;

    public void Dispose()
    {
        _shortening.Dispose();
        _limit.Dispose();
    }
}
