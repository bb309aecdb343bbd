using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Retires a connection that has not been used for <see cref="ClientOptions.ConnectionIdleMax"/>. It closes with the
/// next check, so that no request is lost that is just being sent.
/// </summary>
internal sealed class IdleRetirement(ClientOptions options)
{
    private MonotonicTime _lastUse = options.Time.Monotonic;
    private int _requestsBefore;
    private volatile bool _isRetired;

    public bool IsRetired => _isRetired;

    /// <param name="requests">The number of requests so far.</param>
    public void Check(bool isBusy, int requests, MonotonicTime now)
    {
        if (isBusy || requests != _requestsBefore)
        {
            _requestsBefore = requests;
            _lastUse = now;
        }
        else if (now - _lastUse >= options.ConnectionIdleMax)
        {
            _isRetired = true;
        }
    }
}
