using Barnabas.Kernel;

namespace Barnabas.Platform.Tests;

public sealed class PortableDiskTests : DiskContract, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    protected override IDisk Disk { get; } = new PortableDisk();

    protected override string Root => _directory.Path;

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Needs", "Linux")]
    public void A_failed_sync_is_reported()
    {
        using IDiskFile file = Disk.Open("/dev/null", FileOpening.ReadWrite);
        Assert.Equal(DiskError.Failed, Fails(file.Sync));
    }
}
