using Barnabas.Kernel;

namespace Barnabas.Replication.Tests;

public sealed class TransferQuotaTests
{
    [Fact]
    public void A_portion_is_small_unless_transfers_are_far_apart()
    {
        MonotonicTime now = default(MonotonicTime) + TimeSpan.FromMinutes(1);
        Assert.Equal(int.MaxValue, new TransferQuota().PortionBytes(now));

        TransferQuota quota = new() { BytesPerSecond = 10_000_000 };
        quota.Record(50_000, now);
        Assert.Equal(50_000, quota.PortionBytes(now + TimeSpan.FromMilliseconds(1)));
        // Replicas that are in sync do not shorten the round trip.
        quota.Record(1000, now + TimeSpan.FromMilliseconds(49), isHeldBack: false);
        Assert.Equal(500_000, quota.PortionBytes(now + TimeSpan.FromMilliseconds(50)));
        Assert.Equal(1_000_000, quota.PortionBytes(now + TimeSpan.FromSeconds(9)));
    }

    [Fact]
    public void Whoever_asks_before_each_transfer_keeps_the_rate()
    {
        TransferQuota quota = new() { BytesPerSecond = 1_000_000 };
        MonotonicTime start = new(1);
        long sent = 0;
        for (int ms = 0; ms < 60_000; ms += 10)
        {
            MonotonicTime now = start + TimeSpan.FromMilliseconds(ms);
            if (!quota.IsExceeded(now))
            {
                quota.Record(300_000, now);
                sent += 300_000;
            }
        }

        // What a second saved and one transfer may come on top.
        Assert.InRange(sent, 59_000_000, 61_300_000);
    }

    [Fact]
    public void A_rate_of_nothing_lets_nothing_through_and_none_lets_everything_through()
    {
        TransferQuota quota = new();
        quota.Record(long.MaxValue / 2, default);
        Assert.False(quota.IsExceeded(default));
        quota.BytesPerSecond = 0;
        Assert.True(quota.IsExceeded(new MonotonicTime(long.MaxValue / 2)));
        quota.BytesPerSecond = 10;
        Assert.False(quota.IsExceeded(new MonotonicTime(1)));
    }

    /// <summary>Traffic to replicas in sync is not limited; it must not stop a reassignment for hours.</summary>
    [Theory]
    [InlineData(10_000_000)]
    [InlineData(100_000_000)]
    public void What_did_not_have_to_ask_is_forgotten_within_seconds(long laterRate)
    {
        TransferQuota quota = new() { BytesPerSecond = 10_000_000 };
        MonotonicTime now = new(1);
        for (int second = 0; second < 600; second++)
        {
            now += TimeSpan.FromSeconds(1);
            quota.Record(40_000_000, now, isHeldBack: false);
        }

        Assert.True(quota.IsExceeded(now));
        quota.BytesPerSecond = laterRate;
        Assert.False(quota.IsExceeded(now + TimeSpan.FromSeconds(11)));
    }
}
