using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

/// <summary>The stored state follows a log that has lost records (I-140). A log is written as epoch@start.</summary>
public sealed class ShareTruncationTests
{
    private static readonly SharePartitionKey Key = new("g", TestTopics.Orders, 0);

    private readonly ShareStateWorld _world = new();

    [Theory]
    [InlineData("0@0 2@50", -1, 100, 10)]
    [InlineData("0@0 2@50 3@120", -1, 100, 10)]
    [InlineData("0@0 2@50 3@115", 115, 100, 5)]
    [InlineData("0@0 2@50 3@70", 70, 70, 0)]
    [InlineData("0@0 2@50 3@70 5@900", 70, 70, 0)]
    [InlineData("0@0 3@20", 20, 20, 0)]
    [InlineData("0@0 3@200", 50, 50, 0)]
    [InlineData("0@0 1@30 3@200", 30, 30, 0)]
    [InlineData("3@0", 0, 0, 0)]
    [InlineData("2@90 3@120", -1, 100, 10)]
    [InlineData("3@80", 80, 80, 0)]
    [InlineData("3@500", -1, 100, 10)]
    public void State_is_discarded_from_where_the_logs_differ(string log, long truncatedAt, long start, int complete)
    {
        _world.Initialize(Key);
        _world.Read(Key, Log("0@0 2@50"));
        _world.Write(Key, new(1, 2, 100, 10, [new(110, 119, DeliveryState.Acknowledged, 1)]));

        ShareStateWorld next = _world.FailOver();
        ShareStateResult read = next.Read(Key, Log(log));
        Assert.Equal((truncatedAt, start), (read.TruncatedAt, read.StartOffset));
        Assert.Equal(complete, read.Batches.Sum(static batch => batch.LastOffset - batch.FirstOffset + 1));

        next = next.FailOver();
        Assert.Equal((start, complete), (next.Summary(Key).StartOffset, next.Summary(Key).DeliveryCompleteCount));
        Assert.Equal(-1, next.Read(Key, Log(log)).TruncatedAt);
    }

    [Fact]
    public void A_late_write_of_the_former_leader_does_not_restore_the_state()
    {
        _world.Initialize(Key);
        _world.Read(Key, Log("0@0"));
        _world.Write(Key, new(1, 0, 100, 0, []));
        _world.Read(Key, Log("0@0 1@10"));
        Assert.Equal(ErrorCode.FencedLeaderEpoch, _world.Write(Key, new(1, 0, 100, 0, [])).Error);
        Assert.Equal(10, _world.Summary(Key).StartOffset);
    }

    [Theory]
    [InlineData("0@0 1@40 2@100", 100)]
    [InlineData("0@0 1@40 2@60", 60)]
    public void After_a_leader_that_sends_no_epochs_only_the_current_epoch_counts(string log, long start)
    {
        _world.Initialize(Key);
        _world.Read(Key, Log("0@0"));
        _world.Read(Key, leaderEpoch: 0);
        _world.Write(Key, new(1, 0, 100, 0, []));
        Assert.Equal(start, _world.FailOver().Read(Key, Log(log)).StartOffset);
    }

    [Theory]
    [InlineData("0@0 4@20", 50)]
    [InlineData("0@0 5@80", 50)]
    [InlineData("0@0 4@20 5@30", 30)]
    public void An_offset_that_an_operator_has_set_refers_to_the_log_of_that_time(string log, long start)
    {
        _world.Topics.LeaderEpoch = 4;
        _world.Initialize(Key, startOffset: 50);
        Assert.Equal(start, _world.FailOver().Read(Key, Log(log)).StartOffset);
    }

    private static LogHistory Log(string epochs) => LogHistory.Of(epochs.Split(' ')
        .Select(static text => Array.ConvertAll(text.Split('@'), part => int.Parse(part, CultureInfo.InvariantCulture)))
        .Select(static pair => new LogEpoch(pair[0], pair[1])))!;
}
