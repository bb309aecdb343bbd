using Barnabas.Kernel;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Since when the controller has waited for this broker. It sends one request at a time, so deletions may be queued
/// behind one that a hanging disk blocks. From any thread.
/// </summary>
internal sealed class ControlBacklog(TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private int _open;
    private MonotonicTime _since;

    public bool IsOverdue
    {
        get
        {
            if (Volatile.Read(ref _open) == 0)
            {
                return false;
            }

            lock (_lock)
            {
                return _open > 0 && time.Monotonic - _since > Timeout;
            }
        }
    }

    /// <summary>A request begins to wait for the mailbox, or to be carried out.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            _since = _open++ == 0 ? time.Monotonic : _since;
        }
    }

    public void End()
    {
        lock (_lock)
        {
            _open--;
            _since = time.Monotonic;
        }
    }
}
