using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>A folder is put back on a follower after its partition has started anew.</summary>
public sealed class RescuedFolderTests
{
    private const string Data = SimulatedBroker.FirstDirectory;
    private const string Folder = $"{Data}/t-0";

    private readonly BrokerRig _rig = new BrokerRig(2).Start();

    public enum Return
    {
        Move,
        MoveAndRestart,
        Fsck,
    }

    [Theory]
    [InlineData(2, Return.Move)]
    [InlineData(4, Return.Move)]
    [InlineData(4, Return.MoveAndRestart)]
    [InlineData(2, Return.Fsck)]
    [InlineData(4, Return.Fsck)]
    public void Its_records_below_the_start_of_the_leader_are_kept(int leaderStart, Return how)
    {
        SimulatedDisk disk = _rig[2].Node.Disk;
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1, 2]));
        Produce(3);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        _rig.Close(2, 1);
        (SimulatedSnapshot? rescued, long bytes) = (disk.TakeSnapshot(Folder), _rig.LogBytes(2));
        _rig[1].Node.Disk.Restore(Folder, null);
        _rig.Start(1);
        _rig.ElectUncleanly();
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Produce(5);
        DeleteBelow(leaderStart);

        PutBack(rescued, how);
        _rig.Start(2);

        _rig.Await(() => _rig.State.Isr.Length == 2);
        Assert.Equal(bytes, _rig.FoldersOf(2).Where(static name => name != "t-0").Sum(SegmentBytes));
    }

    /// <summary>Such copies would take the room of those that matter.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Expired_records_of_an_own_folder_or_one_that_has_matched_the_leader_get_no_copy(bool isReplaced)
    {
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1, 2]));
        Produce(3);
        _rig.Close(2);
        if (isReplaced)
        {
            SimulatedDisk disk = _rig[2].Node.Disk;
            disk.DeleteFile($"{Folder}/{disk.List(Folder).Single(static name => name.Contains("barnabas-folder"))}");
            _rig.Start(2);
            _rig.Close(2);
        }

        Produce(2);
        DeleteBelow(4);
        _rig.Start(2);

        _rig.Await(() => _rig.State.Isr.Length == 2);
        Assert.Equal(["t-0"], _rig.FoldersOf(2));
    }

    private void DeleteBelow(int offset)
    {
        DeleteRecordsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Offset = offset }] });
        Assert.Equal(0, _rig.Ask<DeleteRecordsResponse>(1, request, 2).Topics[0].Partitions[0].ErrorCode);
    }

    private void PutBack(SimulatedSnapshot? rescued, Return how)
    {
        SimulatedDisk disk = _rig[2].Node.Disk;
        disk.Restore(Folder, null);
        _rig.Start(2);
        _rig.Close(2);
        disk.Restore(Folder, how == Return.Fsck ? null : rescued);
        if (how == Return.Fsck)
        {
            string stray = $"t-0.{1:D32}-stray";
            disk.Restore($"{Data}/{stray}", rescued);
            new StrayFolders(disk, Data).Restore(stray, _rig.World.AddNode("tool").Start().Entropy);
        }
        else if (how == Return.MoveAndRestart)
        {
            _rig.Close(1);
            _rig.Start(2);
            _rig.Close(2);
            _rig.Start(1);
        }
    }

    private long SegmentBytes(string folder) => _rig[2].Node.Disk.List($"{Data}/{folder}")
        .Where(static name => name.EndsWith(".log", StringComparison.Ordinal))
        .Sum(name =>
        {
            using IDiskFile segment = _rig[2].Node.Disk.Open($"{Data}/{folder}/{name}", FileOpening.Read);
            return segment.Length;
        });

    private void Produce(int records) =>
        Assert.All(Enumerable.Range(0, records), _ => Assert.Equal(ErrorCode.None, _rig.Produce(1)));
}
