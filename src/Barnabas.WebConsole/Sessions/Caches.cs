using System.Diagnostics;

namespace Barnabas.WebConsole;

/// <summary>
/// What a session has lately read from the cluster, by name. One load of a name runs at a time. A caller waits for it
/// only briefly if there is an earlier result, so that pages stay quick on a large cluster and while a node hangs.
/// Thread-safe.
/// </summary>
internal sealed class Caches(CancellationToken ended)
{
    /// <summary>A result is kept this many times as long as it took to load, so that polling stays cheap.</summary>
    private const int RestFactor = 5;

    private static readonly TimeSpan FreshMin = TimeSpan.FromMilliseconds(750);
    private static readonly TimeSpan FreshMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan StaleMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    public async Task<T> GetAsync<T>(string name, Func<CancellationToken, Task<T>> load, CancellationToken cancellation)
        where T : class
    {
        (Task<Loaded> loading, Loaded? earlier) = Begin(name, async () => await load(ended));
        if (earlier is not null && !loading.IsCompleted)
        {
            await Task.WhenAny(loading, Task.Delay(WaitMax, cancellation));
            if (!loading.IsCompleted)
            {
                return (T)earlier.Value;
            }
        }

        return (T)(await loading.WaitAsync(cancellation)).Value;
    }

    /// <summary>Forgets all results, also those of running loads: the next caller sees what was changed.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _entries.Clear();
        }
    }

    private Entry Begin(string name, Func<Task<object>> load)
    {
        lock (_lock)
        {
            Entry? entry = _entries.GetValueOrDefault(name);
            Loaded? last = entry is { Loading.IsCompletedSuccessfully: true } ? entry.Loading.Result : null;
            if (entry is null || (entry.Loading.IsCompleted && !(last?.Age < last?.FreshFor)))
            {
                _entries[name] = entry = new Entry(Task.Run(() => LoadAsync(load)), last);
            }

            return entry.Earlier?.Age < StaleMax ? entry : entry with { Earlier = null };
        }
    }

    private static async Task<Loaded> LoadAsync(Func<Task<object>> load)
    {
        long began = Stopwatch.GetTimestamp();
        object value = await load();
        long rest = Math.Clamp(Stopwatch.GetElapsedTime(began).Ticks * RestFactor, FreshMin.Ticks, FreshMax.Ticks);
        return new Loaded(value, Stopwatch.GetTimestamp(), new TimeSpan(rest));
    }

    private sealed record Entry(Task<Loaded> Loading, Loaded? Earlier);

    private sealed record Loaded(object Value, long Timestamp, TimeSpan FreshFor)
    {
        public TimeSpan Age => Stopwatch.GetElapsedTime(Timestamp);
    }
}
