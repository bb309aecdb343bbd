namespace Barnabas.Operations.Tests;

public sealed class AdaptiveThrottleTests
{
    private const long Megabyte = 1_000_000;

    private readonly AdaptiveThrottle _throttle = new(80 * Megabyte);
    private readonly List<(long Microseconds, long Count)> _times = [];

    public AdaptiveThrottleTests()
    {
        // Slow requests of the past are not the usual latency.
        Window(500);
    }

    [Fact]
    public void Under_load_the_rate_starts_at_an_eighth() =>
        Assert.Equal([10, 18, 26, 13], [Window(10), Window(10), Window(10), Window(20)]);

    [Fact]
    public void Without_producers_the_rate_starts_at_its_limit() => Assert.Equal(80, Window(10, requests: 0));

    [Fact]
    public void The_rate_falls_to_an_eighth_and_recovers()
    {
        ReachLimit();
        Assert.Equal([80, 40, 20, 10, 10, 18, 26], ((int[])[14, 20, 20, 20, 20, 10, 10]).Select(ms => Window(ms)));
        Assert.Equal(80, Enumerable.Range(0, 20).Max(_ => Window(10)));
    }

    [Fact]
    public void A_rate_at_which_copies_stall_is_not_used_again()
    {
        ReachLimit();
        Assert.Equal([40, 20, 40, 40], [Window(20), Window(20), Window(20, isStalled: true), Window(20)]);
    }

    [Fact]
    public void A_few_requests_decide_nothing_and_the_rate_recovers_without_producers()
    {
        ReachLimit();
        Assert.Equal([40, 40], [Window(20), Window(900, requests: 5)]);
        Assert.Equal(48, Enumerable.Range(0, 15).Max(_ => Window(1, requests: 0)));
    }

    private void ReachLimit() => Assert.Equal(80, Enumerable.Range(0, 10).Max(_ => Window(10)));

    private int Window(int milliseconds, int requests = 1000, bool isStalled = false)
    {
        _times.Add((milliseconds * 1000, requests));
        BrokerStatus broker = Clusters.NewBroker(1) with { ProduceTimes = [.. _times] };
        _throttle.Observe([broker], TimeSpan.FromSeconds(2 * _times.Count), isStalled);
        return (int)(_throttle.Rate / Megabyte);
    }
}
