using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// How often each broker has failed recently. A flapping broker changes the leaders and in-sync replicas of its
/// partitions each time, so the delay before it is readmitted grows.
/// </summary>
/// <remarks>Not in the log: a new controller starts without it.</remarks>
internal sealed class BrokerLosses
{
    /// <summary>A broker may be restarted this often without any delay.</summary>
    private const int FreeLosses = 3;

    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    /// <summary>A broker that served for this long without a loss is stable again.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromMinutes(1);

    /// <summary>How often it is checked whether a partition needs a broker that waits: that may look at all.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    // ReturnsAt: when the broker may return, or when it did.
    private readonly Dictionary<BrokerId, (int Count, MonotonicTime ReturnsAt)> _losses = [];
    private readonly Dictionary<BrokerId, (int Count, MonotonicTime ReturnsAt)> _undecided = [];
    private readonly Dictionary<BrokerId, MonotonicTime> _nextLooks = [];

    public void Clear()
    {
        _losses.Clear();
        _undecided.Clear();
        _nextLooks.Clear();
    }

    /// <summary>The records that fence or unfence the brokers are in the log.</summary>
    public void OnAppended()
    {
        foreach ((BrokerId broker, var loss) in _undecided)
        {
            _losses[broker] = loss;
            _nextLooks.Remove(broker);
        }

        _undecided.Clear();
    }

    public void Revert() => _undecided.Clear();

    /// <summary>
    /// The broker is lost now, which counts after <see cref="OnAppended"/>. Returns for how long it stays fenced at
    /// least.
    /// </summary>
    public TimeSpan Add(BrokerId broker, MonotonicTime now)
    {
        bool isRepeated = _losses.TryGetValue(broker, out (int Count, MonotonicTime ReturnsAt) earlier)
            && now - earlier.ReturnsAt < StableAfter;
        int count = isRepeated ? earlier.Count + 1 : 1;
        TimeSpan delay = DelayAfter(count);
        _undecided[broker] = (count, now + delay);
        return delay;
    }

    /// <summary>The broker serves again, which counts after <see cref="OnAppended"/>.</summary>
    public void AddReturn(BrokerId broker, MonotonicTime now)
    {
        if (_losses.TryGetValue(broker, out (int Count, MonotonicTime ReturnsAt) losses))
        {
            _undecided[broker] = losses with { ReturnsAt = now };
        }
    }

    public bool IsHeldBack(BrokerId broker, MonotonicTime now) =>
        _losses.TryGetValue(broker, out (int Count, MonotonicTime ReturnsAt) losses) && now < losses.ReturnsAt;

    /// <summary>True at most once in each interval for a broker that is held back.</summary>
    public bool MayLook(BrokerId broker, MonotonicTime now)
    {
        if (_nextLooks.TryGetValue(broker, out MonotonicTime next) && now < next)
        {
            return false;
        }

        _nextLooks[broker] = now + LookInterval;
        return true;
    }

    private static TimeSpan DelayAfter(int count)
    {
        if (count <= FreeLosses)
        {
            return TimeSpan.Zero;
        }

        TimeSpan delay = DelayMin * Math.Pow(2, Math.Min(count - FreeLosses - 1, 10));
        return delay < DelayMax ? delay : DelayMax;
    }
}
