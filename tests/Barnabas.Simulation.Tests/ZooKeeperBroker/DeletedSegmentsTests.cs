using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>Broker 2 has crashed as the last in-sync replica, and the log of broker 1 cannot be opened.</summary>
public sealed class DeletedSegmentsTests
{
    private const string Segment = $"{SimulatedBroker.FirstDirectory}/t-0/00000000000000000000.log";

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
