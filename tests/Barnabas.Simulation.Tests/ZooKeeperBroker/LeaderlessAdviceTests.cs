namespace Barnabas.Simulation.Tests;

public sealed class LeaderlessAdviceTests
{
    /// <summary>A controller first names a broker as alive, and then its replicas as online.</summary>
    [Fact]
    public void The_replica_of_a_returning_broker_is_reported_only_if_it_stays_offline()
    {
        BrokerRig rig = new(2);
        ScriptedController controller = new(rig, running: [1]) { Offline = [2] };
        controller.Elect(-1, 2);
        rig.World.RunFor(TimeSpan.FromSeconds(10));

        controller.Start(2);
        rig.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.DoesNotContain(rig[1].Events, static line => line.Contains("offline or lost"));
        rig.AwaitLine(1, "offline or lost on broker 2");
    }
}
