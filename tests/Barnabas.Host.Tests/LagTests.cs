using Barnabas.Kernel;

namespace Barnabas.Host.Tests;

public sealed class LagTests
{
    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly LagTracker _tracker;
    private long? _replicaEnd;
    private Uuid _topicId;

    public LagTests()
    {
        _tracker = new LagTracker(_ => _replicaEnd, _ => _topicId);
    }

    [Fact]
    public void The_age_is_the_time_since_the_oldest_unread_record_was_first_seen()
    {
        Assert.Equal((10, 0), Lag(seconds: 0, offset: 0, end: 10));
        Assert.Equal((20, 15), Lag(seconds: 15, offset: 0, end: 20));
        Assert.Equal((21, 30), Lag(seconds: 30, offset: 9, end: 30));
        Assert.Equal((20, 30), Lag(seconds: 45, offset: 10, end: 30));
        Assert.Equal((0, 0), Lag(seconds: 60, offset: 30, end: 30));
        Assert.Equal((1, 0), Lag(seconds: 900, offset: 30, end: 31));
    }

    [Fact]
    public void Without_the_leader_the_highest_known_end_counts()
    {
        Assert.Equal((null, 0), Lag(seconds: 0, offset: 2, end: null));
        _replicaEnd = 5;
        Assert.Equal((3, 0), Lag(seconds: 10, offset: 2, end: null));
        Assert.Equal((8, 10), Lag(seconds: 20, offset: 2, end: 10));
        Assert.Equal((8, 20), Lag(seconds: 30, offset: 2, end: null));
    }

    [Fact]
    public void Records_that_replace_truncated_ones_are_new()
    {
        Lag(seconds: 0, offset: 0, end: 10);
        Assert.Equal((4, 10), Lag(seconds: 10, offset: 0, end: 4));
        Assert.Equal((0, 0), Lag(seconds: 20, offset: 7, end: 4));
        Assert.Equal((3, 0), Lag(seconds: 30, offset: 7, end: 10));
    }

    [Fact]
    public void Records_of_a_topic_that_was_created_again_are_new()
    {
        Lag(seconds: 0, offset: 0, end: 10);
        _topicId = new(1, 2);
        Assert.Equal((4, 0), Lag(seconds: 100, offset: 0, end: 4));
        Assert.Equal((4, 10), Lag(seconds: 110, offset: 0, end: 4));
    }

    [Fact]
    public void Completed_records_of_a_share_group_are_no_lag()
    {
        Assert.Equal((6, 0), Lag(seconds: 0, offset: 1, end: 10, completed: 3));
        Assert.Equal((1, 5), Lag(seconds: 5, offset: 1, end: 10, completed: 8));
        Assert.Equal((null, 0), Lag(seconds: 9, offset: -1, end: 10));
    }

    [Fact]
    public void Ages_survive_a_short_time_without_groups()
    {
        Lag(seconds: 0, offset: 0, end: 10);
        _tracker.Update([], At(10));
        Assert.Equal((10, 20), Lag(seconds: 20, offset: 0, end: 10));
        _tracker.Update([], At(1000));
        Assert.Equal((10, 0), Lag(seconds: 1010, offset: 0, end: 10));
    }

    [Fact]
    public void A_history_of_a_week_is_small_and_never_overstates_an_age()
    {
        const int Week = 7 * 24 * 3600;
        EndHistory history = new();
        for (int second = 60; second <= Week; second += 60)
        {
            history.Add(end: second, oldestUnread: 0, At(second));
        }

        Assert.Equal(EndHistory.PointsMax, history.Count);
        Assert.Equal(At(60), history.FirstSeen(0));
        Assert.All([600, 3600, 86_400, 500_000], age => Assert.InRange(
            (At(Week) - history.FirstSeen(Week - age)!.Value).TotalSeconds, 0.7 * age, age));
    }

    [Fact]
    public void A_slow_reading_is_not_repeated_and_leaves_the_previous_values_for_a_while()
    {
        ManualTime time = new();
        TaskCompletionSource<List<int>> slow = new();
        Queue<Task<List<int>>> readings = new([Task.FromResult<List<int>>([1]), slow.Task]);
        SlowReading<int> reading = new(readings.Dequeue, time);
        Assert.Equal([1], reading.Begin()());
        Assert.Equal([1], reading.Begin()());
        Assert.Single(readings);

        time.Advance(SlowReading<int>.ReusedFor);
        Func<List<int>> wait = reading.Begin();
        time.Advance(SlowReading<int>.ReusedFor);
        Assert.Equal([1], reading.Begin()());
        time.Advance(SlowReading<int>.OutdatedAfter);
        Assert.Empty(reading.Begin()());
        slow.SetResult([2]);
        Assert.Equal([2], wait());
    }

    private static MonotonicTime At(int seconds) => new(seconds * TimeSpan.TicksPerSecond);

    private (long? Records, double Seconds) Lag(int seconds, long offset, long? end, long completed = 0)
    {
        PartitionLag lag = Assert.Single(_tracker.Update([new("g", Orders, offset, end, completed)], At(seconds)));
        return (lag.Records, lag.Age.TotalSeconds);
    }
}
