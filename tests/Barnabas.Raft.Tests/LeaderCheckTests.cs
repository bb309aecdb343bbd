using Barnabas.Kernel;

namespace Barnabas.Raft.Tests;

/// <summary>I-61: the check of an applied record against a log that begins at offset 50, after epoch 3.</summary>
public sealed class LeaderCheckTests
{
    [Theory]
    [InlineData(2, 94, true)]
    [InlineData(2, 52, true)]
    [InlineData(2, 51, true)]
    [InlineData(2, 50, true)]
    [InlineData(2, 49, false)]
    [InlineData(3, 50, false)]
    [InlineData(3, 51, false)]
    [InlineData(3, 94, false)]
    [InlineData(4, 94, true)]
    public void A_record_of_another_epoch_is_missing_unless_it_is_before_the_snapshot(
        int epoch, long endOffset, bool isMissing)
    {
        TrimmedLog log = new(new LogPosition(epoch, endOffset));
        var position = FetchPosition.Of(new LogPosition(epoch, endOffset - 1), log, isCheck: true);
        QuorumReply reply = new(ErrorCode.None, 3, new BrokerId(1))
        {
            HighWatermark = log.End.EndOffset,
            Diverging = position.Diverging,
            Snapshot = position.Snapshot,
        };
        FollowerFetch fetch = new(log);

        fetch.TakeCheck(reply, default);

        Assert.Equal(isMissing, fetch.Contradiction is not null);
    }

    /// <summary>Nothing else reads the earliest one, so it may be damaged without anybody noticing.</summary>
    [Theory]
    [InlineData(40)]
    [InlineData(94)]
    public void A_replica_that_is_behind_or_has_diverged_gets_the_latest_snapshot(long end)
    {
        TrimmedLog log = new(default);

        Assert.Equal(log.LatestSnapshot, FetchPosition.Of(new LogPosition(2, end), log, isCheck: false).Snapshot);
    }

    private sealed class TrimmedLog(LogPosition applied) : IQuorumLog
    {
        public LogPosition End => new(3, 200);

        public long StartOffset => 50;

        public SnapshotId? EarliestSnapshot => new SnapshotId(EndOffset: 50, Epoch: 3);

        public SnapshotId? LatestSnapshot => new SnapshotId(EndOffset: 150, Epoch: 3);

        public LogPosition Applied => applied;

        public LogPosition EndOfEpoch(int epoch) => epoch < 3 ? new LogPosition(0, StartOffset) : End;
    }
}
