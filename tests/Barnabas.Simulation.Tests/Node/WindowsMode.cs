using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.Simulation.Tests;

/// <summary>Runs any simulation with the rules of Windows on the disks of its nodes. A run has one thread.</summary>
internal static class WindowsMode
{
    private static readonly ThreadLocal<List<WindowsDisk>?> Disks = new();

    /// <summary>Throws if Windows refused a call: the run itself could take that for one of its disk faults.</summary>
    public static T Run<T>(Func<T> simulation)
    {
        List<WindowsDisk> disks = Disks.Value = [];
        try
        {
            T result = simulation();
            Assert.NotEmpty(disks);
            string[] refusals = [.. disks.SelectMany(static disk => disk.Refusals)];
            Assert.True(refusals.Length == 0, $"{string.Join('\n', refusals.Take(5))}\n{result}");
            return result;
        }
        finally
        {
            Disks.Value = null;
        }
    }

    /// <summary>Changes nothing outside of <see cref="Run"/>.</summary>
    public static NodeSeams Apply(NodeSeams seams)
    {
        if (Disks.Value is not { } disks)
        {
            return seams;
        }

        disks.Add(new WindowsDisk(seams.Disk));
        return seams with { Disk = new ReopeningDisk(disks[^1]) };
    }
}
