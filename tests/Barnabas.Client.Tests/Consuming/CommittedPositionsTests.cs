using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class CommittedPositionsTests
{
    private readonly CommittedPositions _committed = new();
    private MonotonicTime _now = new(TimeSpan.TicksPerDay);

    [Fact]
    public void Positions_that_do_not_change_are_committed_from_time_to_time()
    {
        Assert.Equal(2, Commit(5, 7));
        Assert.Equal(0, Commit(5, 7));
        Assert.Equal(1, Commit(5, 8));
        _now += TimeSpan.FromHours(1);
        Assert.Equal(2, Commit(5, 8));
        Assert.Equal(0, Commit(5, 8));
    }

    [Fact]
    public void A_failed_commit_is_repeated()
    {
        Assert.Equal(2, _committed.Due(Positions(5, 7), _now).Count);
        Assert.Equal(2, Commit(5, 7));
    }

    private int Commit(params long[] offsets)
    {
        int count = _committed.Due(Positions(offsets), _now).Count;
        _committed.Committed(Positions(offsets), _now);
        return count;
    }

    private static Dictionary<TopicPartition, CommittedOffset> Positions(params long[] offsets) =>
        offsets.Select(static (offset, partition) => (offset, partition)).ToDictionary(
            static entry => new TopicPartition("t", entry.partition),
            static entry => new CommittedOffset(new Offset(entry.offset)));
}
