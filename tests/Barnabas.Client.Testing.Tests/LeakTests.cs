using System.Diagnostics;

namespace Barnabas.Client.Testing.Tests;

/// <summary>Counts what the whole process has, so nothing runs beside it.</summary>
[CollectionDefinition(nameof(LeakTests), DisableParallelization = true)]
[Collection(nameof(LeakTests))]
[Trait("Needs", "Linux")]
public sealed class LeakTests
{
    [Fact]
    public async Task A_hundred_starts_and_stops_leave_no_thread_handle_or_file()
    {
        string[] directories = [];
        await CycleAsync(3);
        (int threads, int handles) = Count();
        for (int round = 0; round < 100; round++)
        {
            await CycleAsync(round % 10 == 0 ? 3 : 1, round);
            Assert.All(directories, static directory => Assert.False(Directory.Exists(directory)));
            Assert.DoesNotContain(OpenFiles(), file => directories.Any(file.StartsWith));
        }

        (int threadsAfter, int handlesAfter) = Count();
        // The runtime starts a few threads of its own; a leak in each cluster would be at least 10.
        Assert.InRange(threadsAfter - threads, -100, 9);
        Assert.InRange(handlesAfter - handles, -100, 9);

        async Task CycleAsync(int nodes, int round = 0)
        {
            await using EmbeddedCluster cluster =
                await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions { Nodes = nodes });
            await cluster.CreateTopicAsync("orders");
            directories = [.. OpenFiles().Where(static file => file.EndsWith("/.lock", StringComparison.Ordinal))
                .Select(static file => Path.GetDirectoryName(file)!)];
            Assert.Equal(nodes, directories.Length);
            await (round % 2 == 1 ? cluster.Nodes[0].StopAsync() : cluster.Nodes[0].PauseAsync());
        }
    }

    private static IEnumerable<string> OpenFiles() =>
        new DirectoryInfo("/proc/self/fd").GetFileSystemInfos().Select(static fd => fd.LinkTarget).OfType<string>();

    private static (int Threads, int Handles) Count()
    {
        using Process self = Process.GetCurrentProcess();
        return (
            self.Threads.Count - ThreadPool.ThreadCount,
            OpenFiles().Count(static file => !file.EndsWith(".dll", StringComparison.Ordinal)));
    }
}
