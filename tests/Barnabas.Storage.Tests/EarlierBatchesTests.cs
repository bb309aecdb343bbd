using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>I-29 after a start from a producer snapshot, which has only the last batch of each producer.</summary>
public sealed class EarlierBatchesTests
{
    private const int Batches = 8;
    private const int Records = 2;

    [Theory]
    [InlineData(10, false)]
    [InlineData(10, true)]
    [InlineData(900_000, false)]
    [InlineData(900_000, true)]
    public void The_last_five_batches_are_duplicates_after_a_restart(int bytesBetween, bool rollsBetween)
    {
        (PartitionLog log, List<Offset> offsets) = Restarted(bytesBetween, rollsBetween);
        Offset end = log.LogEndOffset;

        for (int batch = Batches - 5; batch < Batches; batch++)
        {
            AppendResult again = Send(log, batch);
            Assert.True(again.IsDuplicate, again.Message);
            Assert.Equal(offsets[batch], again.BaseOffset);
        }

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(log, Batches - 6).Error);
        Assert.Equal(end, Send(log, Batches).BaseOffset);
    }

    [Fact]
    public void Batches_after_the_snapshot_count_among_the_five()
    {
        (PartitionLog log, List<Offset> offsets) = Restarted(10, rollsBetween: false);
        Offset newest = Send(log, Batches).BaseOffset;

        Assert.Equal(offsets[Batches - 4], Send(log, Batches - 4).BaseOffset);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(log, Batches - 5).Error);
        Assert.Equal(newest, Send(log, Batches).BaseOffset);
    }

    [Fact]
    public void Retries_are_found_in_any_order()
    {
        (PartitionLog log, List<Offset> offsets) = Restarted(900_000, rollsBetween: false);

        for (int batch = Batches - 1; batch >= Batches - 5; batch--)
        {
            Assert.Equal(offsets[batch], Send(log, batch).BaseOffset);
        }
    }

    /// <summary>An acknowledgement would lose its records.</summary>
    [Fact]
    public void A_batch_that_was_overtaken_is_no_duplicate()
    {
        TestLog test = new();
        PartitionLog log = test.Open();
        log.Append(TestLog.Batch(Records, producerId: 10, baseSequence: 0));
        Send(log, 1);
        test.Directory.Close(brokerEpoch: -1);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(test.Restart().Open(), 0).Error);
    }

    private static AppendResult Send(PartitionLog log, int batch) =>
        log.Append(TestLog.Batch(Records, producerId: 9, baseSequence: batch * Records));

    /// <summary>Another producer writes the same sequences in between.</summary>
    private static (PartitionLog Log, List<Offset> Offsets) Restarted(int bytesBetween, bool rollsBetween)
    {
        TestLog test = new();
        PartitionLog log = test.Open();
        List<Offset> offsets = [];
        for (int batch = 0; batch < Batches; batch++)
        {
            offsets.Add(Send(log, batch).BaseOffset);
            byte[] other =
                TestLog.Batch(Records, bytesBetween / Records, producerId: 10, baseSequence: batch * Records);
            Assert.Equal(ErrorCode.None, log.Append(other).Error);
            Assert.True(!rollsBetween || log.Roll(TestLog.Now) == ErrorCode.None);
        }

        test.Directory.Close(brokerEpoch: -1);
        return (test.Restart().Open(), offsets);
    }
}
