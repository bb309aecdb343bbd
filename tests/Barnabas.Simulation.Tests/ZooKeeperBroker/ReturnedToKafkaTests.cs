using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A partition on brokers 3 and 2 waits for their logs. Broker 2 was the last in sync, and alone has the second record.
/// The operator then returns one of them to Apache Kafka.
/// </summary>
public sealed class ReturnedToKafkaTests
{
    private readonly BrokerRig _rig = new BrokerRig(3, "zookeeper.session.timeout.ms=6000\n").Start();

    public ReturnedToKafkaTests()
    {
        _rig.CreateTopic(1, [3, 2]);
        Assert.Equal(ErrorCode.None, _rig.Produce(3));
        _rig.Close(3);
        _rig.Await(() => _rig.Leader == 2);
        Assert.Equal(ErrorCode.None, _rig.Produce(2));
        _rig[2].Stop(SimulatedEnd.Kill);
        _rig.Await(() => _rig.Leader < 0);

        // Broker 2 cannot know what broker 3 has received in this run.
        _rig.Start(3);
        _rig.Close(3);
        _rig.Start(2);
        _rig.Await(() => _rig.State.Isr.IsEmpty);
    }

    [Fact]
    public void The_last_in_sync_replica_is_not_passed_over()
    {
        _rig.Close(2);
        _rig.RegisterKafka(2);
        _rig.Start(3);

        Assert.False(_rig.World.RunUntil(() => _rig.Leader >= 0, TimeSpan.FromSeconds(20)));

        _rig.ElectUncleanly();
        _rig.Await(() => _rig.Leader == 2);
    }

    [Fact]
    public void Another_replica_is_not_awaited()
    {
        _rig.RegisterKafka(3);

        _rig.Await(() => _rig.Leader == 2);
    }
}
