using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>Broker 2 is down and behind when broker 1, the last in-sync replica, is killed (I-53).</summary>
public sealed class AbsenceMarkTests
{
    private const string Data = SimulatedBroker.FirstDirectory;

    private static readonly TimeSpan AWhile = TimeSpan.FromSeconds(3);

    private readonly BrokerRig _rig = new BrokerRig(2).Start();
    private readonly SimulatedSnapshot? _withoutRecords;

    public AbsenceMarkTests()
    {
        _rig.CreateTopic(1, [1, 2]);
        _withoutRecords = _rig[1].Node.Disk.TakeSnapshot($"{Data}/t-0");
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        _rig.Close(2);
        _rig.World.RunFor(AWhile);
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
    }

    [Fact]
    public void The_election_does_not_wait_for_it_after_any_number_of_crashes()
    {
        for (int crash = 0; crash < 2; crash++)
        {
            _rig[1].Stop(SimulatedEnd.Kill);
            _rig.Start(1);
            Assert.Equal((1, 2L), (_rig.Leader, _rig.Offset(1, -1)));
        }
    }

    [Fact]
    public void Its_new_disk_needs_no_command()
    {
        _rig[1].Stop(SimulatedEnd.Kill);
        _rig[2].Node.Disk.Restore(Data, null);
        _rig.Start(2);
        _rig.Start(1);
        _rig.Await(() => _rig.Leader == 1);
    }

    /// <summary>Nothing shows that it took no records in between, and the disk may only be unmounted.</summary>
    [Fact]
    public void Its_new_disk_needs_an_unclean_election_after_a_further_start()
    {
        _rig[1].Stop(SimulatedEnd.Kill);
        _rig.Start(2);
        _rig.Close(2);
        _rig[2].Node.Disk.Restore(Data, null);
        _rig.Start(2);
        _rig.Start(1);
        Assert.Equal(-1, _rig.Leader);

        _rig.ElectUncleanly();

        Assert.Equal((1, 2L), (_rig.Leader, _rig.Offset(1, -1)));
    }

    [Fact]
    public void It_is_awaited_if_the_log_does_not_reach_its_mark()
    {
        _rig[1].Stop(SimulatedEnd.Kill);
        _rig[1].Node.Disk.Restore($"{Data}/t-0", _withoutRecords);
        _rig.Start(1);
        Assert.Equal(-1, _rig.Leader);
    }

    [Fact]
    public void It_is_awaited_if_it_has_run_since_the_mark()
    {
        SimulatedSnapshot? marked = _rig[1].Node.Disk.TakeSnapshot(Data);
        _rig.Start(2);
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        _rig.Close(2);
        _rig[1].Stop(SimulatedEnd.Kill);
        _rig[1].Node.Disk.Restore(Data, marked);

        _rig.Start(1);
        Assert.Equal(-1, _rig.Leader);
        _rig.Start(2);
        Assert.Equal(3, _rig.Offset(_rig.Leader, -1));
    }
}
