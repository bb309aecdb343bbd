namespace Barnabas.Host.Tests;

public sealed class IdleCollectionTests
{
    [Theory]
    [InlineData(5, 3, true)]
    [InlineData(50, 3, false)]
    [InlineData(5, 2, false)]
    [InlineData(5, 100, false)]
    public void Only_an_idle_node_with_a_small_heap_that_has_grown_collects(int cpuMs, long megabytes, bool isDue)
    {
        IdleCollection idle = new();
        idle.OnCollected(2 << 20);
        Assert.False(idle.IsDue(TimeSpan.FromSeconds(1), 3 << 20));
        Assert.Equal(isDue, idle.IsDue(TimeSpan.FromMilliseconds(1000 + cpuMs), megabytes << 20));
    }
}
