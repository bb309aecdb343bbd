using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Platform.Tests;

public sealed class PortableLockTests : IDisposable
{
    private const string Segment = "/data/t-0/0.log";

    private readonly SimulatedDisk _disk = new(seed: 1);
    private readonly PortableLock _lock;

    public PortableLockTests()
    {
        _lock = new PortableLock(_disk, "/data", Stream.Null);
        Write(Segment);
    }

    public void Dispose() => _lock.Dispose();

    [Theory]
    [InlineData("/data/notes.txt")]
    [InlineData("/data/.Spotlight-V100/store")]
    public void A_file_of_another_program_does_not_hinder_the_sync(string foreign)
    {
        Write(foreign);
        _disk.FailNext(SimulatedDiskCall.Names, DiskError.NotPermitted, below: foreign);

        _lock.SyncAll();

        Assert.False(_disk.PlansFailure);
        _disk.LosePower();
        using IDiskFile file = _disk.Open(Segment, FileOpening.Read);
        Assert.Equal(3, file.Length);
    }

    [Theory]
    [InlineData(Segment, DiskError.NotPermitted)]
    [InlineData("/data/t-0.0123456789abcdef0123456789abcdef-future/0.log", DiskError.NotPermitted)]
    [InlineData("/data/notes.txt", DiskError.Failed)]
    public void Any_other_failure_is_reported(string path, DiskError error)
    {
        Write(path);
        _disk.FailNext(SimulatedDiskCall.Names, error, below: path);
        Assert.Equal(error, Assert.Throws<DiskException>(_lock.SyncAll).Error);
    }

    private void Write(string path)
    {
        _disk.CreateDirectory(path[..path.LastIndexOf('/')]);
        using IDiskFile file = _disk.Open(path, FileOpening.CreateOrTruncate);
        file.Write([1, 2, 3], 0);
    }
}
