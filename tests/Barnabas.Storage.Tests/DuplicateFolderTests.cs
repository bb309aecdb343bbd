using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>A disk returns after its log was given up, and a shorter one was written in a later epoch.</summary>
public sealed class DuplicateFolderTests
{
    private readonly TickingClock _clock = new();
    private readonly TestLog _test;

    public DuplicateFolderTests() => _test = new(disk: new SimulatedDisk(1, time: _clock));

    public enum Content
    {
        Intact,
        Expired,
        Torn,
    }

    [Theory]
    [InlineData(Content.Intact, Content.Intact)]
    [InlineData(Content.Expired, Content.Intact)]
    [InlineData(Content.Expired, Content.Torn)]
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

    [Theory]
    [InlineData(Content.Intact)]
    [InlineData(Content.Expired)]
    public void A_log_without_records_yields_to_a_longer_one_even_if_its_files_are_newer(Content live)
    {
        LogDirectories directories = Open();
        Write(directories.All[0], live, epoch: 2, records: 5);
        Write(directories.All[1], Content.Expired, epoch: 1, records: 2);
        directories = Open();

        Assert.Same(directories.All[0], directories.WithLatest(TestLog.Partition, directories.All[1]));
    }

    [Fact]
    public void A_fresh_copy_of_old_records_does_not_replace_a_longer_log_that_has_expired()
    {
        _clock.NowMs = TestLog.Now + 1_000_000;
        LogDirectories directories = Open();
        Write(directories.All[0], Content.Expired, epoch: 2, records: 5);
        Write(directories.All[1], Content.Intact, epoch: 1, records: 2);
        directories = Open();

        Assert.Same(directories.All[0], directories.WithLatest(TestLog.Partition, directories.All[0]));
    }

    [Theory]
    [InlineData(Content.Expired, Content.Intact, 0)]
    [InlineData(Content.Expired, Content.Expired, 0)]
    [InlineData(Content.Expired, Content.Expired, 1)]
    [InlineData(Content.Intact, Content.Expired, 1)]
    public void Without_epochs_the_directory_that_ran_without_the_other_is_used(Content old, Content live, int expected)
    {
        // The records are older than all files.
        _clock.NowMs = TestLog.Now + 1_000_000;
        LogDirectories directories = Open();
        directories.RecordUse();
        Write(directories.All[0], old, epoch: 1, records: 5);
        _test.Simulated.EndProcess();
        directories = LogDirectories.Open(new(["/more"], TestLog.NodeId), _test.Services);
        directories.RecordUse();
        Write(directories.All[0], live, epoch: 2, records: 2);
        directories = Open();

        Assert.Same(directories.All[1], directories.WithLatest(TestLog.Partition, directories.All[expected]));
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
        public long NowMs { get; set; } = TestLog.Now - 1_000_000;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(++NowMs);
    }
}
