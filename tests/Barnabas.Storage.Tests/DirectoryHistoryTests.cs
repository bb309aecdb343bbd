using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>A node that has run with the log directories /a and /b.</summary>
public sealed class DirectoryHistoryTests
{
    private static readonly Uuid Second = new(2, 2);

    private readonly SimulatedDisk _disk = new(1);

    public DirectoryHistoryTests()
    {
        Format("/a", new Uuid(1, 1));
        Format("/b", Second);
        Open("/a", "/b");
    }

    [Fact]
    public void A_disk_that_is_not_mounted_stops_the_start_and_is_not_formatted()
    {
        _disk.Rename("/b", "/unmounted");

        LogDirectoryException refusal = Assert.Throws<LogDirectoryException>(() => Open("/a", "/b"));

        Assert.Contains("/b has no meta.properties. If its disk is not mounted", refusal.Message);
        Assert.Null(LogDirectories.ReadMeta(_disk, "/b"));
    }

    [Fact]
    public void A_path_that_was_never_used_is_formatted()
    {
        Assert.Equal(3, Open("/a", "/b", "/c").All.Count);
    }

    [Fact]
    public void Without_a_history_no_path_is_known_to_be_new()
    {
        _disk.DeleteFile($"/a/{DirectoryHistory.Name}");

        Assert.Throws<LogDirectoryException>(() => Open("/a", "/c"));
    }

    [Fact]
    public void A_directory_that_is_left_out_is_remembered_until_it_is_back()
    {
        Open("/a");
        Assert.Equal("/b", Open("/a").Absent[Second]);

        _disk.Rename("/b", "/moved");
        Assert.Empty(Open("/a", "/moved").Absent);
    }

    [Fact]
    public void A_directory_that_was_replaced_is_forgotten()
    {
        _disk.DeleteDirectory("/b");
        Format("/b", new Uuid(3, 3));

        Assert.Empty(Open("/a", "/b").Absent);
    }

    [Fact]
    public void A_directory_that_was_formatted_again_with_its_old_id_is_unused()
    {
        _disk.DeleteDirectory("/b");
        Format("/b", Second);

        Assert.Equal([false, true], Open("/a", "/b").All.Select(static directory => directory.WasUnused));
        Assert.False(Open("/a", "/b").All[1].WasUnused);
    }

    [Fact]
    public void A_run_of_Apache_Kafka_is_remembered_until_a_start_has_found_all_replicas()
    {
        RunKafka();
        // This start fails before it compares the replicas.
        LogDirectories.Open(new LogDirectoriesOptions(["/a"], TestLog.NodeId), TestLog.ServicesOf(_disk, 1));

        Assert.True(Open("/a").MayLackUnknown);
        Assert.False(Open("/a").MayLackUnknown);
    }

    [Fact]
    public void It_is_remembered_on_a_full_disk()
    {
        RunKafka();
        _disk.CapacityBytes = 0;
        Assert.True(Open("/a").MayLackUnknown);
        _disk.CapacityBytes = long.MaxValue;

        LogDirectories directories = Open("/a");

        Assert.True(directories.MayLackUnknown);
        Assert.Equal("/b", directories.Absent[Second]);
    }

    [Fact]
    public void It_is_remembered_wherever_the_start_loses_power()
    {
        Exception? crash;
        int calls = 0;
        do
        {
            RunKafka();
            _disk.CrashAfter(calls++);
            crash = Record.Exception(() =>
                LogDirectories.Open(new LogDirectoriesOptions(["/a"], TestLog.NodeId), TestLog.ServicesOf(_disk, 1)));
            _disk.CrashAfter(null);
            _disk.LosePower();

            Assert.True(Open("/a").MayLackUnknown, $"call {calls}");
        }
        while (crash is SimulatedCrashException);

        Assert.Null(crash);
    }

    [Fact]
    public void It_counts_beside_a_directory_that_Apache_Kafka_has_not_used()
    {
        RunKafka();

        Assert.True(Open("/a", "/b").MayLackUnknown);
        Assert.False(Open("/a", "/b").MayLackUnknown);
    }

    [Fact]
    public void The_history_of_a_mistyped_path_says_nothing_about_the_directories_of_Apache_Kafka()
    {
        _disk.DeleteFile($"/a/{DirectoryHistory.Name}");
        RunKafka();
        Format("/typo", new Uuid(3, 3));
        Open("/typo");

        Assert.True(Open("/a", "/typo").MayLackUnknown);
    }

    private void RunKafka()
    {
        AtomicFile.Write(_disk, "/a", CleanShutdownMarker.Name, """{"version":0,"brokerEpoch":7}"""u8.ToArray());
        _disk.EndProcess();
    }

    private void Format(string path, Uuid id) => LogDirectories.Format(_disk, path, "cluster", TestLog.NodeId, id);

    private LogDirectories Open(params string[] paths)
    {
        _disk.EndProcess();
        LogDirectories directories =
            LogDirectories.Open(new LogDirectoriesOptions(paths, TestLog.NodeId), TestLog.ServicesOf(_disk, 1));
        directories.RecordUse();
        return directories;
    }
}
