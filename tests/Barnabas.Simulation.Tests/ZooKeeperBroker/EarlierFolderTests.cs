using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A broker has the folders of a topic and of its deleted predecessor, in different directories.</summary>
public sealed class EarlierFolderTests
{
    private readonly BrokerRig _rig = new BrokerRig(1, directories: 2).Start();

    private SimulatedDisk Disk => _rig[1].Node.Disk;

    private List<string> Folders => [.. _rig[1].Directories.Select(static path => $"{path}/t-0")];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_current_one_is_served_and_the_other_set_aside(int earlierIn)
    {
        Prepare(earlierIn);

        _rig.Start(1);

        Assert.Equal(2, _rig.Offset(1, -1));
        _rig.AwaitLine(1, $"set aside as {Folders[earlierIn]}.");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_restored_tree_does_not_decide_between_them(int earlierIn)
    {
        _rig.Restore(Prepare(earlierIn), running: []);

        _rig.Start(1);

        Assert.NotEqual(ErrorCode.None, _rig.Produce(1));
        Assert.All(Folders, folder => Assert.True(Disk.DirectoryExists(folder)));
        _rig.AwaitLine(1, "in this broker's logs");
    }

    /// <returns>A backup that has the deleted topic.</returns>
    private EnsembleBackup Prepare(int earlierIn)
    {
        SimulatedSnapshot? earlier = Create(records: 1);
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.Start(1);
        _rig.Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = [BrokerRig.Topic] }, 4);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Disk.Restore(Folders[1 - earlierIn], Create(records: 2));
        Disk.Restore(Folders[earlierIn], earlier);
        return backup;
    }

    private SimulatedSnapshot? Create(int records)
    {
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1]));
        Assert.All(Enumerable.Range(0, records), _ => Assert.Equal(ErrorCode.None, _rig.Produce(1)));
        _rig.Close(1);
        return Disk.TakeSnapshot(Folders.Single(Disk.DirectoryExists));
    }
}
