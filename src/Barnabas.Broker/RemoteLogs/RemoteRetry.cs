using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The growing pause after failures of one kind of work on one partition.</summary>
internal sealed class RemoteRetry(
    TieringContext context, string activity, TopicPartition partition, RemoteCount? errors)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);

    private TimeSpan _pause;
    private MonotonicTime _notBefore;

    /// <summary>Null unless the last attempt has failed.</summary>
    public string? Problem { get; private set; }

    public bool MayBegin => context.Now >= _notBefore;

    public void Begin() => _notBefore = MonotonicTime.Never;

    public void End(string? problem)
    {
        Problem = problem;
        TimeSpan longer = FirstPause + (_pause * 2);
        _pause = new(problem is null ? 0 : Math.Min(longer.Ticks, context.TaskInterval.Ticks));
        _notBefore = context.Now + _pause;
        if (problem is not null)
        {
            if (errors is { } count)
            {
                context.Counters.Add(partition.Topic, count);
            }

            context.Report(activity, $"{partition}", problem);
        }
    }

    /// <summary>The continuation of a step: a failure ends the attempt.</summary>
    public Action<string?> Then(Action next) => problem =>
    {
        if (problem is null)
        {
            next();
        }
        else
        {
            End(problem);
        }
    };
}
