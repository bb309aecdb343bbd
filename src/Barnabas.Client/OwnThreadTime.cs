using System.Diagnostics;

namespace Barnabas.Client;

/// <summary>
/// The system clock with timers that fire on one thread of the library, shared by all clients, and not on the thread
/// pool, which the application may have exhausted. Callbacks and what they resume must be short, and must not reach
/// code of the application: see <see cref="LeaveAfter"/>.
/// </summary>
internal sealed class OwnThreadTime : TimeProvider
{
    private static readonly Lazy<OwnThreadTime> Shared = new(static () => new OwnThreadTime());

    private readonly object _gate = new();
    private readonly SortedSet<OwnTimer> _pending = new(Comparer<OwnTimer>.Create(
        static (left, right) => (left.Due, left.Number).CompareTo((right.Due, right.Number))));
    private readonly long _began = Stopwatch.GetTimestamp();
    private long _count;

    private OwnThreadTime() => new Thread(Run) { IsBackground = true, Name = "Barnabas timers" }.UnsafeStart();

    /// <summary>
    /// Held by the library's threads while they resume a loop. If a task could complete on one of them while another is
    /// just beginning to await it, the runtime would continue on the thread pool. Taken before any other lock.
    /// </summary>
    public static Lock Turn { get; } = new();

    private TimeSpan Now => Stopwatch.GetElapsedTime(_began);

    /// <summary>The replacement for the system's time; any other time is that of a test, and is kept.</summary>
    public static TimeProvider For(TimeProvider time) => time == System ? Shared.Value : time;

    /// <summary>
    /// Waits for a task that may end on a thread of the library. The caller continues on the thread pool.
    /// </summary>
    public static Task LeaveAfter(Task task)
    {
        if (task.IsCompleted)
        {
            return task;
        }

        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = task.ContinueWith(
            static (done, state) => ((TaskCompletionSource)state!).SetFromTask(done),
            ended,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return ended.Task;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        OwnTimer timer = new(this, Interlocked.Increment(ref _count), () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private void Run()
    {
        while (true)
        {
            OwnTimer due = TakeDue();
            lock (Turn)
            {
                due.Fire();
            }
        }
    }

    private OwnTimer TakeDue()
    {
        lock (_gate)
        {
            while (true)
            {
                OwnTimer? first = _pending.Min;
                TimeSpan now = Now;
                if (first is null || first.Due > now)
                {
                    Monitor.Wait(_gate, first is null
                        ? Timeout.Infinite
                        : (int)Math.Min(int.MaxValue, Math.Ceiling((first.Due - now).TotalMilliseconds)));
                    continue;
                }

                _pending.Remove(first);
                if (first.Period > TimeSpan.Zero)
                {
                    first.Due = now + first.Period;
                    _pending.Add(first);
                }

                return first;
            }
        }
    }

    private sealed class OwnTimer(OwnThreadTime time, long number, Action fire) : ITimer
    {
        private bool _isDisposed;

        public long Number => number;

        public Action Fire => fire;

        public TimeSpan Due { get; set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._gate)
            {
                time._pending.Remove(this);
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                {
                    (Due, Period) = (time.Now + dueTime, period);
                    time._pending.Add(this);
                    Monitor.Pulse(time._gate);
                }

                return !_isDisposed;
            }
        }

        public void Dispose()
        {
            lock (time._gate)
            {
                _isDisposed = true;
                time._pending.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
