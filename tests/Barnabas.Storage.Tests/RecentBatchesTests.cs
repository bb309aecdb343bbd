using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

public sealed class RecentBatchesTests
{
    [Fact]
    public void A_follower_gets_what_was_just_appended_without_a_read_of_its_header()
    {
        var disk = new ColdDisk();
        PartitionLog log = new TestLog(disk: disk).Open();
        byte[] batch = TestLog.Batch(records: 3);
        for (int i = 0; i < 100; i++)
        {
            log.Append([.. batch]);
        }

        int reads = disk.Reads;
        Assert.Equal((97L * batch.Length, 2 * batch.Length), Plan(log, from: 292, limit: 297));
        Assert.Equal(reads, disk.Reads);

        Assert.Equal((50L * batch.Length, batch.Length), Plan(log, from: 150, limit: 153));
        Assert.True(disk.Reads > reads);

        // From now on the bytes may come from the device, so they are checked.
        Assert.Equal(ErrorCode.None, log.FlushRecords());
        reads = disk.Reads;
        Assert.Equal((97L * batch.Length, 2 * batch.Length), Plan(log, from: 292, limit: 297));
        Assert.True(disk.Reads > reads);
    }

    [Fact]
    public void Truncated_batches_are_forgotten()
    {
        PartitionLog log = new TestLog().Open();
        byte[] small = TestLog.Batch(), large = TestLog.Batch(valueBytes: 500);
        for (int i = 0; i < 4; i++)
        {
            log.Append([.. small]);
        }

        lock (log.Gate)
        {
            Assert.Equal(ErrorCode.None, log.TruncateTo(new Offset(1), TestLog.Now));
        }

        log.Append([.. large]);
        log.Append([.. large]);
        Assert.Equal(((long)small.Length + large.Length, large.Length), Plan(log, from: 2, limit: 3));
    }

    [Fact]
    public void A_reader_never_sees_parts_of_two_batches()
    {
        var recent = new RecentBatches(new Offset(1000));
        const int batches = 300_000;
        int added = 0;
        var writer = new Thread(() =>
        {
            for (int i = 0; i < batches; i++)
            {
                recent.Add(BatchAt(i));
                Volatile.Write(ref added, i + 1);
            }
        });
        writer.Start();
        for (int seen = 0; seen < batches; seen = Volatile.Read(ref added))
        {
            // The oldest one is being replaced.
            BatchPosition oldest = BatchAt(Math.Max(0, seen - 8));
            Assert.True(!recent.TryFind(oldest.LastOffset, int.MaxValue, out BatchPosition found) || found == oldest);
        }

        writer.Join();
        Assert.True(recent.TryFind(BatchAt(batches - 1).BaseOffset, int.MaxValue, out BatchPosition last));
        Assert.Equal(BatchAt(batches - 1), last);
        Assert.False(recent.TryFind(last.BaseOffset, end: last.Position, out _));
    }

    private static BatchPosition BatchAt(int i) =>
        new(i * 100, 61 + (i % 39), new Offset(1000 + (2 * i)), new Offset(1001 + (2 * i)));

    private static (long Position, int Count) Plan(PartitionLog log, long from, long limit)
    {
        LogRead read = log.ReadForFollower(
            new Offset(from), 1 << 20, new Offset(limit), atLeastOneBatch: true, mayWait: false);
        read.Region.File.Release();
        return (read.Region.Position, read.Region.Count);
    }
}
