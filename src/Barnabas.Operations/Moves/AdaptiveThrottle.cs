namespace Barnabas.Operations;

/// <summary>
/// Halves the rate of copies while the 99th percentile of produce requests is well above its value before the moves,
/// and raises it in small steps otherwise. Under load it starts at the lowest rate. Pure.
/// </summary>
internal sealed class AdaptiveThrottle(long rateMax)
{
    private const int RequestsMin = 100;
    private const double IncreaseMax = 1.5;
    private const long NoiseMicroseconds = 2000;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WindowMax = TimeSpan.FromSeconds(30);

    private long _rateMax = rateMax;
    private long _rateMin = LowestFor(rateMax);
    private (IReadOnlyList<BrokerStatus> Brokers, TimeSpan Time)? _windowStart;
    private long? _usual;

    public long Rate { get; private set; } = rateMax;

    /// <summary>The usual latency is known, or there are no producers to learn it from. Moves may start.</summary>
    public bool IsCalibrated { get; private set; }

    /// <summary>Starts again from another highest rate.</summary>
    public void Reset(long highest) => (Rate, _rateMax, _rateMin) = (highest, highest, LowestFor(highest));

    /// <param name="isStalled">The copies do not gain on the producers, so the rate must rise in any case.</param>
    public void Observe(IReadOnlyList<BrokerStatus> brokers, TimeSpan now, bool isStalled)
    {
        (IReadOnlyList<BrokerStatus> before, TimeSpan start) = _windowStart ??= (brokers, now);
        if (now - start < Window)
        {
            return;
        }

        long? latency = Percentile99(brokers, before);
        if (!IsCalibrated)
        {
            (_usual, IsCalibrated) = (latency ?? Percentile99(brokers, null), true);

            // Each broker may copy a second's quota at once, long before the next window shows the effect.
            Rate = latency is null ? Rate : _rateMin;
        }
        else if (isStalled)
        {
            Rate = _rateMin = Math.Min(_rateMax, Rate * 2);
        }
        else if (latency is null && now - start < WindowMax)
        {
            return;
        }
        else
        {
            Rate = latency > _usual * IncreaseMax && latency > _usual + NoiseMicroseconds
                ? Math.Max(_rateMin, Rate / 2)
                : Math.Min(_rateMax, Rate + (_rateMax / 10));
        }

        _windowStart = (brokers, now);
    }

    private static long LowestFor(long highest) => Math.Max(MoveOptions.BytesPerSecondMin, highest / 8);

    /// <param name="before">Null for all requests since the brokers started.</param>
    /// <returns>In microseconds; null if there were too few requests.</returns>
    private static long? Percentile99(IReadOnlyList<BrokerStatus> brokers, IReadOnlyList<BrokerStatus>? before)
    {
        SortedDictionary<long, long> counts = [];
        foreach (BrokerStatus broker in brokers)
        {
            BrokerStatus? earlier = before?.FirstOrDefault(b => b.Id == broker.Id && b.Started == broker.Started);
            if (before is null || earlier is not null)
            {
                Add(broker, 1);
                Add(earlier, -1);
            }
        }

        (long total, long seen) = (counts.Values.Sum(), 0);
        return total < RequestsMin ? null : counts.First(bucket => (seen += bucket.Value) >= total * 0.99).Key;

        void Add(BrokerStatus? broker, int sign)
        {
            foreach ((long microseconds, long count) in broker?.ProduceTimes ?? [])
            {
                counts[microseconds] = counts.GetValueOrDefault(microseconds) + (sign * count);
            }
        }
    }
}
