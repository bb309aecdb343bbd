using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

public sealed class QuotaMeterTests
{
    private static readonly MonotonicTime Start = default(MonotonicTime) + TimeSpan.FromHours(1);

    private readonly QuotaMeter _meter = new(TimeSpan.FromSeconds(10));

    [Fact]
    public void The_quota_of_a_window_may_be_used_at_once_and_more_has_to_be_waited_for()
    {
        Assert.Equal(TimeSpan.Zero, _meter.Charge(1_000, perSecond: 100, Start));
        Assert.Equal(TimeSpan.FromSeconds(2), _meter.Charge(200, perSecond: 100, Start));
        Assert.Equal(TimeSpan.FromSeconds(1), _meter.WaitAt(Start + TimeSpan.FromSeconds(1)));
        Assert.Equal(TimeSpan.Zero, _meter.WaitAt(Start + TimeSpan.FromSeconds(2)));
    }

    [Fact]
    public void The_usage_is_that_of_the_last_minute()
    {
        Assert.Null(_meter.UsageAt(Start));
        _meter.Charge(1_000, perSecond: 100, Start);
        _meter.Charge(200, perSecond: 100, Start);
        Assert.Equal(new QuotaUsage(120, 100, TimeSpan.FromSeconds(1)), _meter.UsageAt(Start));
        Assert.Equal(30, _meter.UsageAt(Start + TimeSpan.FromSeconds(40))?.Rate);
        _meter.Charge(300, perSecond: 50, Start + TimeSpan.FromSeconds(45));
        Assert.Equal(new QuotaUsage(10, 50, TimeSpan.Zero), _meter.UsageAt(Start + TimeSpan.FromSeconds(60)));
        Assert.Null(_meter.UsageAt(Start + TimeSpan.FromSeconds(90)));
    }

    [Fact]
    public void A_limit_on_the_throttle_time_does_not_forgive_the_debt()
    {
        QuotaMeter meter = new(TimeSpan.Zero, throttleMax: TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.FromSeconds(1), meter.Charge(500, perSecond: 100, Start));
        Assert.Equal(TimeSpan.FromSeconds(5), meter.WaitAt(Start));
    }

    [Fact]
    public void Over_a_long_time_it_is_the_quota()
    {
        MonotonicTime now = Start;
        double used = 0;
        while (now < Start + TimeSpan.FromMinutes(10))
        {
            used += 70;
            now += _meter.Charge(70, perSecond: 100, now) + TimeSpan.FromMilliseconds(10);
        }

        Assert.InRange(used / (now - Start).TotalSeconds, 95, 102);
    }

    [Fact]
    public void It_is_idle_after_a_window_of_silence()
    {
        Assert.True(_meter.IsIdle(Start));
        _meter.Charge(1_000, perSecond: 100, Start);
        Assert.False(_meter.IsIdle(Start + TimeSpan.FromSeconds(9)));
        Assert.True(_meter.IsIdle(Start + TimeSpan.FromSeconds(10)));
    }
}
