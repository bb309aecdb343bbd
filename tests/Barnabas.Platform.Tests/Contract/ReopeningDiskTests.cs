using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Platform.Tests;

/// <summary>Real files with the rules of Windows.</summary>
public sealed class ReopeningDiskTests : DiskContract, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly WindowsDisk _windows = new(new PortableDisk());

    public ReopeningDiskTests() => Disk = new ReopeningDisk(_windows);

    protected override IDisk Disk { get; }

    protected override string Root => _directory.Path.Replace('\\', '/');

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Windows_alone_refuses_both_renames()
    {
        _windows.CreateDirectory(At("d"));
        _windows.Open(At("d/a"), FileOpening.CreateOrKeep).Dispose();
        using IDiskFile file = _windows.Open(At("d/a.deleted"), FileOpening.CreateOrKeep);
        Assert.Equal(DiskError.NotPermitted, Fails(() => _windows.Rename(At("d"), At("e"))));
        Assert.Equal(DiskError.NotPermitted, Fails(() => _windows.Rename(At("d/a"), At("d/a.deleted"))));
    }

    [Fact]
    public async Task A_file_is_written_while_its_directory_is_renamed()
    {
        Disk.CreateDirectory(At("0"));
        using IDiskFile file = Disk.Open(At("0/a"), FileOpening.CreateOrTruncate);
        Disk.Rename(At("0/a"), At("0/b"));
        byte[] bytes = Pattern(5000);
        Task writer = Task.Run(() =>
        {
            for (int i = 0; i < bytes.Length; i++)
            {
                file.Write(bytes.AsSpan(i, 1), i);
            }
        });
        for (int i = 0; i < 50; i++)
        {
            Disk.Rename(At($"{i}"), At($"{i + 1}"));
        }

        await writer;
        Fails(() => Disk.Rename(At("50"), At("absent/51")));
        Assert.Equal(bytes.Length, file.Length);
        file.Dispose();
        Assert.Equal(bytes, await File.ReadAllBytesAsync(At("50/b")));
        Assert.Empty(_windows.OpenFiles);
    }

    [Fact]
    public void A_reader_keeps_a_deleted_segment_that_is_replaced()
    {
        Disk.CreateDirectory(At("d"));
        using IDiskFile first = Disk.Open(At("d/a.deleted"), FileOpening.CreateOrKeep);
        using IDiskFile second = Disk.Open(At("d/a"), FileOpening.CreateOrKeep);
        first.Write(Pattern(1), 0);
        second.Write(Pattern(2), 0);
        Disk.Rename(At("d/a"), At("d/a.deleted"));
        Disk.Rename(At("d"), At("e"));
        Assert.Equal(["a.deleted"], Disk.List(At("e")));
        Disk.DeleteDirectory(At("e"));
        Assert.Equal((1, 2), (first.Length, second.Length));
    }
}
