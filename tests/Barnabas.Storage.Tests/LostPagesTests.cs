using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>A killed process had validated 100 records. A page in their middle is lost without a reboot.</summary>
public sealed class LostPagesTests
{
    private readonly TestLog _test = new();

    public LostPagesTests()
    {
        PartitionLog log = _test.Open();
        for (int i = 0; i < 100; i++)
        {
            log.Append(TestLog.Batch(valueBytes: 1000));
        }

        _test.Directory.WriteValidatedPositions();
        using IDiskFile file = _test.Disk.Open(
            SegmentFileNames.PathOf(log.Identity.Directory, Offset.Zero, SegmentFileNames.Log), FileOpening.ReadWrite);
        file.Write(new byte[4096], 8192);
    }

    [Fact]
    public void The_hole_is_found_where_all_unflushed_records_are_checked()
    {
        TestLog restarted = _test.Restart();
        restarted.Directory.RequireValidation(TestLog.Partition);

        Assert.Equal(new Offset(7), restarted.Open().LogEndOffset);
    }

    [Fact]
    public void The_hole_is_found_after_the_volume_was_mounted_again()
    {
        using (IDirectoryLock all = _test.Disk.TryLock("/")!)
        {
            all.SyncAll();
        }

        _test.Simulated.Detach(TestLog.Root);

        Assert.Equal(new Offset(7), _test.Restart().Open().LogEndOffset);
    }
}
