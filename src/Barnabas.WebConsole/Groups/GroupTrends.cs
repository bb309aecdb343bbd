namespace Barnabas.WebConsole;

/// <summary>Estimates from the last minute of polls how fast groups consume and catch up. Thread-safe.</summary>
internal sealed class GroupTrends
{
    private const int GroupsMax = 32;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>Consumers commit every 5 seconds by default; over a shorter time they seem stalled.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromSeconds(12);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Point>> _groups = new(StringComparer.Ordinal);

    public Trend Add(string group, Point now)
    {
        lock (_lock)
        {
            if (!_groups.TryGetValue(group, out List<Point>? points))
            {
                if (_groups.Count >= GroupsMax)
                {
                    _groups.Remove(_groups.MinBy(static known => known.Value[^1].Time).Key);
                }

                _groups[group] = points = [];
            }

            // Sums over other partitions, or from before a reset to earlier offsets, cannot be compared.
            points.RemoveAll(point => now.Time - point.Time > Window || point.Partitions != now.Partitions
                || point.End > now.End || point.End - point.Lag > now.End - now.Lag);
            if (points is [] || now.Time - points[^1].Time >= Step)
            {
                points.Add(now);
            }

            return Between(points[0], now);
        }
    }

    private static Trend Between(Point first, Point now)
    {
        TimeSpan time = now.Time - first.Time;
        double? produced = time < Step ? null : (now.End - first.End) / time.TotalSeconds;
        double? gained = time < Step ? null : (first.Lag - now.Lag) / time.TotalSeconds;
        double? consumed = produced + gained;
        if (now.Lag == 0)
        {
            return new Trend("caught-up", consumed, produced, 0);
        }

        if (gained > 0)
        {
            return new Trend("catching-up", consumed, produced, (long)Math.Ceiling(now.Lag / gained.Value));
        }

        if (time < StallMin)
        {
            return new Trend("unknown", consumed, produced, null);
        }

        return new Trend(consumed > 0 ? "falling-behind" : "stalled", consumed, produced, null);
    }

    /// <param name="End">The sum of the end offsets.</param>
    internal sealed record Point(DateTimeOffset Time, int Partitions, long End, long Lag);

    internal sealed record Trend(string Name, double? Consumed, double? Produced, long? CatchUpSeconds)
    {
        public static Trend Unknown { get; } = new("unknown", null, null, null);
    }
}
