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

    [Fact]
    public void A_request_waits_for_the_metadata_that_unfence_a_ready_broker()
    {
        for (ulong seed = 1; seed <= 50; seed++)
        {
            SimulatedWorld world = new(seed);
            SimulatedCluster cluster = new(world, new ClusterLayout(0, 1, 1), new Findings(world));
            ScriptedClient client = new(world);
            SimulatedBroker broker = cluster.Brokers.Single();
            cluster.Revive();
            Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
            if (broker.Image.Brokers.Values.All(static registration => registration.Fenced))
            {
                broker.Node.Block("metadata", TimeSpan.FromSeconds(1));

                Assert.Single(client.Ask<MetadataResponse>(broker, new MetadataRequest(), 12).Brokers);
                return;
            }
        }

        Assert.Fail("With no seed did the heartbeat response arrive before the metadata.");
    }
}
