namespace Barnabas.Platform;

/// <summary>
/// Offers a reactor to a standby thread if it is in the same blocking call at two checks in a row. Its thread sleeps
/// while the reactors make no such calls.
/// </summary>
internal sealed class ReactorWatchdog : IDisposable
{
    private const uint IntervalMicroseconds = 2000;

    /// <summary>While a disk is blocked, each further connection that writes to it will need a takeover, too.</summary>
    private const uint BlockedIntervalMicroseconds = 200;

    /// <summary>A disk counts as blocked if no suspended call has returned during this many checks.</summary>
    private const int ChecksUntilBlocked = 2;

    private readonly Watched[] _reactors;
    private readonly object _gate = new();
    private readonly Thread _thread;
    private int _isAsleep;
    private volatile bool _isStopping;

    public ReactorWatchdog(IEnumerable<ReactorThreads> reactors)
    {
        _reactors = [.. reactors.Select(static threads => new Watched(threads))];
        _thread = new Thread(Loop) { Name = "watchdog", IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <summary>To be called after a call has been published with a full fence.</summary>
    public void Wake()
    {
        if (Volatile.Read(ref _isAsleep) == 1 && Interlocked.Exchange(ref _isAsleep, 0) == 1)
        {
            Pulse();
        }
    }

    public void Dispose()
    {
        _isStopping = true;
        Pulse();
        _thread.Join();
    }

    private void Pulse()
    {
        lock (_gate)
        {
            Monitor.Pulse(_gate);
        }
    }

    private void Loop()
    {
        TimeSlice.Shorten();
        while (!_isStopping)
        {
            bool isActive = false;
            bool isBlocked = false;
            foreach (Watched reactor in _reactors)
            {
                isActive |= reactor.Check();
                isBlocked |= reactor.IsBlocked;
            }

            if (isActive)
            {
                _ = Libc.Sleep(isBlocked ? BlockedIntervalMicroseconds : IntervalMicroseconds);
            }
            else
            {
                AwaitCall();
            }
        }
    }

    private void AwaitCall()
    {
        lock (_gate)
        {
            // Either this thread sees a new call, or its reactor sees the flag.
            Interlocked.Exchange(ref _isAsleep, 1);
            if (!_isStopping && !Array.Exists(_reactors, static reactor => reactor.IsInCall))
            {
                Monitor.Wait(_gate);
            }

            Volatile.Write(ref _isAsleep, 0);
        }
    }

    private sealed class Watched(ReactorThreads threads)
    {
        private long _calls;
        private long _resumed;
        private long _checksWithoutReturn;

        public bool IsInCall => threads.OpenCall != 0;

        public bool IsBlocked => _checksWithoutReturn >= ChecksUntilBlocked;

        /// <summary>False if the reactor has been in no call since the last check.</summary>
        public bool Check()
        {
            (long open, long calls, long resumed) = (threads.OpenCall, threads.Calls, threads.Resumed);
            if (open != 0 && open == _calls)
            {
                threads.Offer(open);
            }

            bool isActive = open != 0 || calls != _calls;
            _checksWithoutReturn = threads.HasSuspended && resumed == _resumed ? _checksWithoutReturn + 1 : 0;
            (_calls, _resumed) = (calls, resumed);
            return isActive;
        }
    }
}
