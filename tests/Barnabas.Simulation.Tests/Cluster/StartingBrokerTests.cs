using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Metadata from a broker that listens, but is not unfenced yet.</summary>
public sealed class StartingBrokerTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(20, 0)]
    public void A_request_waits_a_limited_time_for_a_broker_to_list(int fencedSeconds, int listed)
    {
        SimulatedWorld world = new(1);
        ScriptedClient client = new(world);
        SimulatedBroker broker = new(world);
        broker.Start();
        world.RunUntil(
            () =>
            {
                // The mailbox is created when the listeners open.
                broker.Node.BlockAll("heartbeat", TimeSpan.FromSeconds(fencedSeconds));
                return false;
            },
            TimeSpan.FromSeconds(5));
        Assert.False(broker.IsReady);

        MetadataResponse response = client.Ask<MetadataResponse>(broker, new MetadataRequest(), 12);

        Assert.Equal(listed, response.Brokers.Count);
    }
}
