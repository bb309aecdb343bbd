using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Reports the record at which code of the application holds up a worker: after <c>max.poll.interval.ms</c>, when the
/// worker's consumer leaves the group, and at the deadline for stopping. Costs nothing per record.
/// </summary>
internal sealed class WorkerWatch : IDisposable
{
    private readonly StreamsOptions _options;
    private readonly TimeSpan _limit;
    private readonly ITimer _timer;
    private readonly CancellationTokenRegistration _deadline;
    private volatile StreamTask? _task;
    private volatile string? _stuck;
    private long _polled;

    public WorkerWatch(StreamsOptions options, TimeSpan limit, CancellationToken deadline)
    {
        _options = options;
        _limit = limit;
        Polled();
        TimeSpan period = TimeSpan.FromMilliseconds(Math.Clamp(limit.TotalMilliseconds / 4, 50, 1000));
        _timer = OwnThreadTime.For(options.Time).CreateTimer(_ => Check(), null, period, period);
        _deadline = deadline.UnsafeRegister(_ => ReportAbandoned(), null);
    }

    /// <summary>Describes what holds up the worker for too long; null for nothing.</summary>
    public string? Stuck => _task is null ? null : _stuck;

    public void Polled()
    {
        Volatile.Write(ref _polled, _options.Time.GetTimestamp());
        _stuck = null;
    }

    /// <summary>Call before the worker runs the processors of a task or waits for its calls; null afterwards.</summary>
    public void Enter(StreamTask? task) => _task = task;

    public void Dispose()
    {
        _timer.Dispose();
        _deadline.Dispose();
    }

    private void Check()
    {
        if (_stuck is null && _task is { } task && _options.Time.GetElapsedTime(Volatile.Read(ref _polled)) > _limit)
        {
            _stuck = $"{Describe(task)} has not finished within {_limit.TotalMilliseconds} ms (max.poll.interval.ms)";
            Report(
                ClientEventLevel.Warning, ClientEventKind.HandlerStuck, task, $"{_stuck}; its tasks are given up");
        }
    }

    /// <summary>Called at the deadline by the token, and by a worker that notices it first.</summary>
    public void ReportAbandoned()
    {
        if (Interlocked.Exchange(ref _task, null) is { } task)
        {
            Report(
                ClientEventLevel.Error,
                ClientEventKind.HandlerAbandoned,
                task,
                $"{Describe(task)} did not finish before the deadline for stopping; what was not committed will be "
                + "processed again");
        }
    }

    private void Report(ClientEventLevel level, ClientEventKind kind, StreamTask task, string message) =>
        _options.Warn(new ClientEvent(level, kind, message)
        {
            Partition = task.Unfinished?.Partition,
            Subject = $"{task.Id}",
        });

    private static string Describe(StreamTask task) => task.Unfinished is { } record
        ? $"Processing {record.Partition} at offset {record.Offset} in task {task.Id}"
        : $"A punctuation or a flush of task {task.Id}";
}
