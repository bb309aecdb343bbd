namespace Barnabas.Client.Tests;

/// <summary>A clock that moves only when the test says so. Timers run on the thread that moves it.</summary>
internal sealed class SteppedTime : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly List<SteppedTimer> _timers = [];
    private long _ticks = TimeSpan.TicksPerHour;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        SteppedTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the clock, and runs each timer that is due then once.</summary>
    public void Advance(TimeSpan time)
    {
        List<SteppedTimer> due;
        lock (_gate)
        {
            long now = Interlocked.Add(ref _ticks, time.Ticks);
            due = _timers.FindAll(timer => timer.Due <= now);
            due.ForEach(static timer => timer.Change(
                timer.Period > TimeSpan.Zero ? timer.Period : Timeout.InfiniteTimeSpan, timer.Period));
        }

        due.ForEach(static timer => timer.Run());
    }

    private sealed class SteppedTimer(SteppedTime time, Action run) : ITimer
    {
        public Action Run => run;

        public long Due { get; private set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._gate)
            {
                time._timers.Remove(this);
                (Due, Period) = (time._ticks + dueTime.Ticks, period);
                if (dueTime != Timeout.InfiniteTimeSpan)
                {
                    time._timers.Add(this);
                }
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, default);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
