using System.Threading.Tasks.Sources;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Wakes a single waiting loop. Signals that arrive before the loop waits again are combined into one, so the loop must
/// check all its work each time. Thread-safe; does not allocate.
/// </summary>
internal sealed class WakeSignal : IValueTaskSource, IDisposable
{
    private readonly Lock _gate = new();
    private readonly ITimer _timer;
    private readonly bool _avoidsThreadPool;
    private ManualResetValueTaskSourceCore<bool> _wait;
    private bool _isWaiting;
    private bool _isSet;

    // The loop continues on the thread of the timer callback. With an OwnThreadTime it always does.
    public WakeSignal(TimeProvider time)
    {
        _avoidsThreadPool = time is OwnThreadTime;
        using (CallerContext.Leave())
        {
            _timer = time.CreateTimer(
                static state => ((WakeSignal)state!).Set(inline: true),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>
    /// Completes when the signal is set, or after <paramref name="limit"/>. Only one caller may wait at a time.
    /// </summary>
    public ValueTask WaitAsync(TimeSpan limit)
    {
        lock (_gate)
        {
            Invariant.That(!_isWaiting);
            if (_isSet)
            {
                _isSet = false;
                return ValueTask.CompletedTask;
            }

            _isWaiting = true;
            _wait.Reset();
            _timer.Change(limit, Timeout.InfiniteTimeSpan);
            return new ValueTask(this, _wait.Version);
        }
    }

    /// <summary>
    /// Like <see cref="WaitAsync(TimeSpan)"/>, but throws <see cref="OperationCanceledException"/> if it is cancelled.
    /// </summary>
    public async ValueTask WaitAsync(TimeSpan limit, CancellationToken cancellation)
    {
        using (cancellation.UnsafeRegister(static state => ((WakeSignal)state!).Set(), this))
        {
            await WaitAsync(limit).ConfigureAwait(false);
        }

        cancellation.ThrowIfCancellationRequested();
    }

    /// <param name="inline">True to run the waiting loop on the caller's thread until it waits again.</param>
    public void Set(bool inline = false)
    {
        lock (_gate)
        {
            if (!_isWaiting)
            {
                _isSet = true;
                return;
            }

            if (_avoidsThreadPool && !inline)
            {
                _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
                return;
            }

            _isWaiting = false;
        }

        _wait.RunContinuationsAsynchronously = !inline;
        _wait.SetResult(true);
    }

    public void Dispose() => _timer.Dispose();

    void IValueTaskSource.GetResult(short token) => _wait.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _wait.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _wait.OnCompleted(continuation, state, token, flags);
}
