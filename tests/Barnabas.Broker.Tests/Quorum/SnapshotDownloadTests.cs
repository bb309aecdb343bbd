using Barnabas.Kernel;
using Barnabas.Raft;
using Barnabas.Simulation;

namespace Barnabas.Broker.Tests;

public sealed class SnapshotDownloadTests
{
    [Theory]
    [InlineData(SimulatedDiskCall.Sync)]
    [InlineData(SimulatedDiskCall.Names)]
    public void A_snapshot_that_cannot_be_finished_is_downloaded_again(SimulatedDiskCall call)
    {
        const string Directory = "/data";
        SimulatedDisk disk = new(1);
        disk.CreateDirectory(Directory);
        SnapshotDownload download = new(disk, Directory);
        download.Begin(new SnapshotId(100, 3), epoch: 4);
        Assert.True(download.Add([1, 2, 3], size: 3));

        disk.FailNext(call, DiskError.TooManyOpen);
        Assert.True(Assert.Throws<DiskException>(() => download.Finish(new MetadataSink(), () => { })).IsTransient);

        Assert.Equal(0, download.Position);
        Assert.Empty(disk.List(Directory));
    }
}
