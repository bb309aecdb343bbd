using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

public sealed class DeletedSegmentsTests
{
    private const string Folder = $"{SimulatedBroker.FirstDirectory}/t-0";
    private const string Segment = $"{Folder}/00000000000000000000.log";

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public void The_last_in_sync_replica_is_awaited_also_after_a_crash_if_it_had_more(bool hadMore, bool wasFlushed)
    {
        BrokerRig rig = new BrokerRig(3).Start();
        Assert.Equal(ErrorCode.None, rig.CreateTopic(1, [1, 2]));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(2);
        if (hadMore)
        {
            Assert.Equal(ErrorCode.None, rig.Produce(1));
        }

        rig.World.RunFor(TimeSpan.FromSeconds(10));
        if (wasFlushed)
        {
            rig.Close(1);
        }
        else
        {
            rig[1].Stop(SimulatedEnd.Kill);
        }

        SimulatedSnapshot? files = rig[1].Node.Disk.TakeSnapshot(Folder);
        rig[1].Node.Disk.DeleteFile(Segment);
        rig.Start(1);
        rig.Start(2);
        rig.Close(1);
        rig.Start(1);
        rig[1].Stop(SimulatedEnd.Kill);
        rig.Start(1);
        Assert.Equal(hadMore ? -1 : 2, rig.Leader);

        rig.Close(1);
        rig[1].Node.Disk.Restore(Folder, files);
        rig.Start(1);

        rig.Await(() => rig.State.Isr.Length == 2);
        Assert.Equal(hadMore ? 2 : 1, rig.Offset(rig.Leader, -1));
    }

    [Fact]
    public void Starting_the_only_replica_empty_counts_as_an_unclean_election()
    {
        BrokerRig rig = new BrokerRig(2).Start();
        Assert.Equal(ErrorCode.None, rig.CreateTopic(1, [[2]]));
        Assert.Equal(ErrorCode.None, rig.Produce(2));
        rig.Close(2);
        rig[2].Node.Disk.DeleteFile(Segment);
        rig.Start(2);
        Assert.Equal(0, rig[rig.Controller].Traffic.Replication.UncleanElections.Value);

        rig.ElectUncleanly();

        Assert.Equal(2, rig.Leader);
        Assert.Equal(1, rig[rig.Controller].Traffic.Replication.UncleanElections.Value);
    }

    /// <summary>Broker 2 has crashed as the last in-sync replica, and the log of broker 1 cannot be opened.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_election_waits_only_for_a_log_that_still_has_records(bool isEmpty)
    {
        BrokerRig rig = new BrokerRig(3).Start();
        Assert.Equal(ErrorCode.None, rig.CreateTopic(1, [1, 2]));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
        rig.Close(1);
        rig[2].Stop(SimulatedEnd.Kill);
        rig.World.RunFor(TimeSpan.FromSeconds(3));
        rig.Start(1);
        rig.Close(1);
        if (isEmpty)
        {
            rig[1].Node.Disk.DeleteFile(Segment);
        }

        rig[1].Start(seams =>
        {
            if (!isEmpty)
            {
                using IDiskFile file = seams.Disk.Open(Segment, FileOpening.CreateOrKeep);
                file.SetLength(file.Length / 2);
            }
        });
        rig.Await(() => rig[1].IsReady);
        rig.Start(2);

        Assert.Equal(isEmpty ? (2, 2) : (-1, 0), (rig.Leader, rig.State.Isr.Length));
        Assert.Equal(isEmpty, rig[rig.Controller].Events.Exists(static line => line.Contains("Unclean election")));
        Assert.Equal(isEmpty ? 1 : 0, rig[rig.Controller].Traffic.Replication.UncleanElections.Value);
    }
}
