using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>Housekeeping creates the file of the next segment, so that a roll only renames it.</summary>
public sealed class SpareSegmentTests
{
    private const string Folder = $"{TestLog.Root}/orders-0";
    private const string Spare = $"{Folder}/{SpareSegment.Name}";

    private static readonly LogConfig Small = new() { SegmentBytes = 1000 };

    private readonly TestLog _test = new(config: Small);
    private readonly ManualHousekeeping _housekeeping;
    private readonly PartitionLog _log;

    public SpareSegmentTests()
    {
        _housekeeping = new ManualHousekeeping(_test);
        _log = _test.Open();
    }

    [Fact]
    public void A_roll_uses_the_file_that_was_prepared_in_the_second_half_of_the_segment()
    {
        _log.Append(TestLog.Batch());
        _housekeeping.Tick();
        Assert.False(_test.Disk.FileExists(Spare));

        AppendAndPrepare();
        using IDiskFile prepared = _test.Disk.Open(Spare, FileOpening.Read);
        Assert.Equal(0, prepared.Length);
        byte[] batch = TestLog.Batch(valueBytes: 600);
        _log.Append(batch);

        Assert.Equal((2, batch.Length), (_log.SegmentCount, prepared.Length));
        Assert.False(_test.Disk.FileExists(Spare));
    }

    [Fact]
    public void A_log_that_rolls_often_gets_the_next_file_at_once()
    {
        _log.Append(TestLog.Batch(valueBytes: 900));
        _log.Append(TestLog.Batch());
        _housekeeping.Tick();

        Assert.Equal(2, _log.SegmentCount);
        Assert.True(_test.Disk.FileExists(Spare));
    }

    [Fact]
    public void An_idle_log_gets_no_file_however_old_its_segment_is()
    {
        _log.Configure(Small with { SegmentMs = 10_000 });
        _log.Append(TestLog.Batch());
        _housekeeping.Tick(20);
        Assert.False(_test.Disk.FileExists(Spare));

        _log.Append(TestLog.Batch());
        _housekeeping.Tick();
        Assert.True(_test.Disk.FileExists(Spare));
    }

    [Fact]
    public void A_roll_creates_the_file_if_the_prepared_one_is_gone()
    {
        AppendAndPrepare();
        _test.Disk.DeleteFile(Spare);
        _log.Append(TestLog.Batch(valueBytes: 600));

        Assert.Equal((2, null), (_log.SegmentCount, _log.OfflineReason));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Flushed_records_survive_a_crash_and_the_start_deletes_the_file(bool losesPower)
    {
        AppendAndPrepare();
        AppendAndPrepare();
        _log.Flush();

        PartitionLog reopened = _test.Restart(losesPower).Open();
        Assert.Equal((new Offset(2), 2), (reopened.LogEndOffset, reopened.SegmentCount));
        Assert.False(_test.Disk.FileExists(Spare));
    }

    [Fact]
    public void A_clean_shutdown_deletes_the_file()
    {
        AppendAndPrepare();
        _log.Seal(sync: true);

        Assert.False(_test.Disk.FileExists(Spare));
    }

    private void AppendAndPrepare()
    {
        _log.Append(TestLog.Batch(valueBytes: 600));
        _housekeeping.Tick();
        Assert.True(_test.Disk.FileExists(Spare));
    }
}
