namespace Barnabas.Client.Tests;

/// <summary>Counts the periodic timers that are not disposed.</summary>
internal sealed class CountedTimers : TimeProvider
{
    private int _count;

    public int Count => Volatile.Read(ref _count);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        return period > TimeSpan.Zero ? new Counted(this, timer) : timer;
    }

    private sealed class Counted : ITimer
    {
        private readonly CountedTimers _owner;
        private readonly ITimer _timer;
        private int _isDisposed;

        public Counted(CountedTimers owner, ITimer timer)
        {
            _owner = owner;
            _timer = timer;
            Interlocked.Increment(ref owner._count);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => _timer.Change(dueTime, period);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                Interlocked.Decrement(ref _owner._count);
            }

            _timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
