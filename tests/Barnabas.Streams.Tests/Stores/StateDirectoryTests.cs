namespace Barnabas.Streams.Tests;

public sealed class StateDirectoryTests : IDisposable
{
    private static readonly TaskId Task = new(0, 3);

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("streams-state");

    [Fact]
    public void Each_instance_has_its_own_directory_and_finds_it_after_a_restart()
    {
        Guid first;
        Guid second;
        using (StateDirectory one = Open())
        using (StateDirectory other = Open())
        {
            first = one.ProcessId;
            second = other.ProcessId;
            Assert.NotEqual(first, second);
            Assert.NotEqual(one.FolderOf(Task), other.FolderOf(Task));
        }

        using StateDirectory again = Open();
        Assert.Equal(first, again.ProcessId);
    }

    [Fact]
    public void A_task_has_one_owner_at_a_time()
    {
        using StateDirectory directory = Open();
        Assert.NotNull(directory.TryTake(Task));
        Assert.Null(directory.TryTake(Task));
        Assert.Empty(directory.Unused());
        directory.Release(Task);
        Assert.Equal([Task], directory.Unused());
        Assert.NotNull(directory.TryTake(Task));
    }

    [Fact]
    public void Unused_directories_are_deleted_after_the_cleanup_delay()
    {
        using StateDirectory directory = Open();
        string used = directory.TryTake(Task)!;
        string left = directory.TryTake(new TaskId(0, 4))!;
        directory.Release(new TaskId(0, 4));

        directory.CleanUp(TimeSpan.FromMinutes(1));
        Assert.True(Directory.Exists(left));

        Directory.SetLastWriteTimeUtc(left, DateTime.UtcNow.AddMinutes(-2));
        Directory.SetLastWriteTimeUtc(used, DateTime.UtcNow.AddMinutes(-2));
        directory.CleanUp(TimeSpan.FromMinutes(1));
        Assert.False(Directory.Exists(left));
        Assert.True(Directory.Exists(used));
    }

    [Fact]
    public void The_stores_of_all_stopped_instances_are_cleared()
    {
        string[] folders;
        using (StateDirectory running = Open())
        {
            using (StateDirectory second = Open())
            using (StateDirectory third = Open())
            {
                folders = [running.TryTake(Task)!, second.TryTake(Task)!, third.TryTake(TaskId.Global)!];
            }

            StateDirectory.Clear(_root.FullName, "application");
            Assert.Equal([true, false, false], folders.Select(Directory.Exists));
        }

        StateDirectory.Clear(_root.FullName, "application");
        Assert.False(Directory.Exists(folders[0]));
    }

    [Fact]
    public void What_Java_keeps_in_the_same_state_directory_is_left_alone()
    {
        string[] folders = ["0_1/rocksdb", "0_1/stores/stores.0", "global/rocksdb"];
        DirectoryInfo[] stores =
            [.. folders.Select(name => _root.CreateSubdirectory(Path.Combine("application", name)))];
        Directory.SetLastWriteTimeUtc(stores[0].Parent!.FullName, DateTime.UtcNow.AddDays(-1));
        using (StateDirectory directory = Open())
        {
            Assert.Empty(directory.Unused());
            directory.CleanUp(TimeSpan.FromMinutes(1));
        }

        StateDirectory.Clear(_root.FullName, "application");
        Assert.All(stores, static folder => Assert.True(Directory.Exists(folder.FullName)));
    }

    // Windows does not let anybody delete the lock file.
    [Fact]
    [Trait("Needs", "Linux")]
    public void A_cleanup_finds_nothing_in_a_directory_that_somebody_deleted()
    {
        using StateDirectory directory = Open();
        _root.Delete(true);
        directory.CleanUp(TimeSpan.FromMinutes(1));
        Assert.Empty(directory.Unused());
        _root.Create();
    }

    public void Dispose() => _root.Delete(true);

    private StateDirectory Open() => StateDirectory.Open(_root.FullName, "application", TimeProvider.System);
}
