using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A topic is newer than the backup and was not added to the tree. Its disk is not mounted when the broker notices the
/// restore (I-78).
/// </summary>
public sealed class ForgottenDiskTests
{
    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public void Its_log_is_reported_when_the_disk_is_back_and_pauses_retention_when_it_is_added(
        int directories, bool isResumed)
    {
        BrokerRig rig = new BrokerRig(2, directories: directories).Start();
        EnsembleBackup backup = rig.Tree.Backup();
        rig.CreateTopic(1, [2]);
        Assert.Equal(ErrorCode.None, rig.Produce(2));
        byte[]? assignment = rig.Tree.Get(ZnodePaths.Topic(BrokerRig.Topic))!.Data;
        rig.Restore(backup, [2, 1]);
        if (directories == 1)
        {
            AsApacheKafka.Disguise(rig[2]);
        }

        RestoreCommand.Mark(rig.World, rig.Tree);
        SimulatedDisk disk = rig[2].Node.Disk;
        string home = rig[2].Directories.Single(directory => disk.DirectoryExists($"{directory}/t-0"));
        SimulatedSnapshot? files = disk.TakeSnapshot(home);
        disk.Restore(home, null);
        rig.Start(1);
        rig.Start(2);
        rig.Close(2);
        if (isResumed)
        {
            Resume(rig);
        }

        disk.Restore(home, files);
        rig.Start(2);

        Assert.Contains(rig[2].Problems, static problem => problem.StartsWith("The logs of t-0 are not", default));
        Resume(rig);
        rig.Tree.Put(ZnodePaths.Topic(BrokerRig.Topic), assignment, default);
        rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.NotNull(rig.Tree.Get(ZnodePaths.RetentionPaused));
        Assert.Equal(1, rig.Offset(2, -1));
    }

    private static void Resume(BrokerRig rig)
    {
        rig.Tree.Delete(ZnodePaths.RetentionPaused);
        rig.World.RunFor(TimeSpan.FromSeconds(5));
    }
}
