using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A folder is put back on a follower after its partition has started anew.</summary>
public sealed class RescuedFolderTests
{
    private const string Folder = $"{SimulatedBroker.FirstDirectory}/t-0";

    private readonly BrokerRig _rig = new BrokerRig(2).Start();

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Its_records_below_the_start_of_the_leader_are_kept(int leaderStart)
    {
        SimulatedDisk disk = _rig[2].Node.Disk;
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1, 2]));
        Produce(3);
        _rig.Close(2, 1);
        (SimulatedSnapshot? rescued, long bytes) = (disk.TakeSnapshot(Folder), _rig.LogBytes(2));
        Array.ForEach(_rig.Brokers, static broker => broker.Node.Disk.Restore(Folder, null));
        _rig.Start(1);
        _rig.ElectUncleanly();
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Produce(5);
        DeleteRecordsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = BrokerRig.Topic, Partitions = [new() { Offset = leaderStart }] });
        Assert.Equal(0, _rig.Ask<DeleteRecordsResponse>(1, request, 2).Topics[0].Partitions[0].ErrorCode);
        _rig.Start(2);
        _rig.Close(2);

        disk.Restore(Folder, rescued);
        _rig.Start(2);

        _rig.Await(() => _rig.State.Isr.Length == 2);
        string stray = _rig.FoldersOf(2).Single(static name => name.EndsWith("-stray", StringComparison.Ordinal));
        using IDiskFile copy = disk.Open($"{SimulatedBroker.FirstDirectory}/{stray}/{0:D20}.log", FileOpening.Read);
        Assert.Equal(bytes, copy.Length);
    }

    private void Produce(int records) =>
        Assert.All(Enumerable.Range(0, records), _ => Assert.Equal(ErrorCode.None, _rig.Produce(1)));
}
