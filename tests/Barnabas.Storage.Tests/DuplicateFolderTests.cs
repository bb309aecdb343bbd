using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>A disk returns after its log was given up, and a shorter one was written in a later epoch.</summary>
public sealed class DuplicateFolderTests
{
    private readonly TestLog _test = new(disk: new SimulatedDisk(1, time: new TickingClock()));

    public enum Content
    {
        Intact,
        Expired,
        Torn,
    }

    [Theory]
    [InlineData(Content.Intact, Content.Intact)]
    [InlineData(Content.Expired, Content.Intact)]
    [InlineData(Content.Torn, Content.Intact)]
    [InlineData(Content.Intact, Content.Torn)]
    public void The_later_epoch_is_used_whichever_folder_is_expected(Content old, Content live)
    {
        LogDirectories directories = Open();
        Write(directories.All[0], old, epoch: 1, records: 5);
        Write(directories.All[1], live, epoch: 2, records: 2);
        directories = Open();

        Assert.Same(directories.All[1], directories.DirectoryFor(TestLog.Partition, null));
        Assert.All(
            directories.All,
            expected => Assert.Same(directories.All[1], directories.WithLatest(TestLog.Partition, expected)));
    }

    [Theory]
    [InlineData(Content.Intact, 0)]
    [InlineData(Content.Torn, 1)]
    public void Only_an_intact_log_replaces_one_that_never_had_a_record(Content old, int used)
    {
        LogDirectories directories = Open();
        Write(directories.All[0], old, epoch: 1, records: 5);
        Write(directories.All[1], Content.Intact, epoch: 2, records: 0);
        directories = Open();

        Assert.Same(directories.All[used], directories.WithLatest(TestLog.Partition, directories.All[1]));
    }

    [Fact]
    public void Records_that_were_given_up_do_not_replace_the_expected_log_after_its_own_have_expired()
    {
        LogDirectories directories = Open();
        Write(directories.All[0], Content.Intact, epoch: 1, records: 5);
        Write(directories.All[1], Content.Expired, epoch: 2, records: 2);
        directories = Open();

        Assert.Same(directories.All[1], directories.WithLatest(TestLog.Partition, directories.All[1]));
    }

    private LogDirectories Open()
    {
        _test.Simulated.EndProcess();
        return LogDirectories.Open(new([TestLog.Root, "/more"], TestLog.NodeId), _test.Services);
    }

    private void Write(LogDirectory directory, Content content, int epoch, int records)
    {
        PartitionLog log = directory.Open(TestLog.Partition, TestLog.TopicId, _test.Config, TestLog.Now).Log!;
        for (int i = 0; i < records; i++)
        {
            Assert.Equal(ErrorCode.None, log.Append(CompactedTopic.Batch([("key", "value")]), epoch: epoch).Error);
        }

        if (content == Content.Expired)
        {
            log.DeleteOldSegments(TestLog.Now + (long)TimeSpan.FromDays(1000).TotalMilliseconds);
            Assert.Equal(log.LogEndOffset, log.LogStartOffset);
        }

        Assert.True(directory.Close(1));
        if (content == Content.Torn)
        {
            string folder = $"{directory.Path}/orders-0";
            string path = SegmentFileNames.PathOf(folder, Offset.Zero, SegmentFileNames.Log);
            byte[] bytes = AtomicFile.Read(_test.Disk, path);
            AtomicFile.Write(_test.Disk, folder, Path.GetFileName(path), bytes.AsSpan(..^7));
        }
    }

    private sealed class TickingClock : TimeProvider
    {
        private long _nowMs = TestLog.Now;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(++_nowMs);
    }
}
