using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Broker.Tests;

public sealed class BrokerFailureDetectorTests
{
    [Fact]
    public void A_new_controller_probes_no_brokers_if_the_detection_is_disabled()
    {
        MetadataImage image = WithBroker([new() { Name = "PLAINTEXT", Host = "localhost", Port = 9092 }]);

        // Without a network every probe would fail.
        BrokerFailureDetector watch = new(controller: null!, network: null!, "PLAINTEXT", () => image, mailbox: null!)
        {
            IsEnabled = false,
        };
        watch.ProbeAll();
    }

    [Theory]
    [InlineData("INTERNAL", false)]
    [InlineData("EXTERNAL", true)]
    [InlineData("OTHER", false)]
    // A controller that does not know the name.
    [InlineData(null, false)]
    public void Only_the_listener_for_brokers_tells_whether_one_is_gone(string? listener, bool isGone)
    {
        Assert.Equal(isGone ? 1 : 0, Look(listener, (self, broker) =>
        [
            // The address for clients leads to this machine, where nobody listens.
            new() { Name = "EXTERNAL", Host = self, Port = 9095 },
            new() { Name = "INTERNAL", Host = broker, Port = 9092 },
        ]));
    }

    [Fact]
    public void A_broker_is_gone_if_all_its_listeners_refuse() => Assert.Equal(1, Look(null, static (self, _) =>
    [
        new() { Name = "EXTERNAL", Host = self, Port = 9095 },
        new() { Name = "INTERNAL", Host = self, Port = 9092 },
    ]));

    /// <param name="endpoints">Of the broker, given the addresses of this machine and of a silent one.</param>
    /// <returns>How many brokers are gone.</returns>
    private static int Look(
        string? listener, Func<string, string, List<RegisterBrokerRecord.BrokerEndpoint>> endpoints)
    {
        SimulatedWorld world = new(1);
        SimulatedNode self = world.AddNode("self");
        NodeSeams seams = self.Start();
        SimulatedNode broker = world.AddNode("broker");
        world.Links.Isolate(broker);
        MetadataImage image = WithBroker(endpoints(self.Address.ToString(), broker.Address.ToString()));
        ReactorWorkspaces workspaces = new(seams.Network.Reactors, seams.Network.Reactors[0]);
        Submissions controller = new();

        new BrokerFailureDetector(
            controller,
            new PeerNetwork(seams, workspaces, new PeerOptions()),
            listener,
            () => image,
            seams.Scheduler.CreateMailbox("control")).ProbeAll();
        world.RunFor(TimeSpan.FromSeconds(10));

        return controller.Count;
    }

    private static MetadataImage WithBroker(List<RegisterBrokerRecord.BrokerEndpoint> endpoints)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(
            new RegisterBrokerRecord { BrokerId = 1, BrokerEpoch = 5, Fenced = false, EndPoints = endpoints },
            offset: 5);
        MetadataImage image = delta.Apply(offset: 5, epoch: 1, timestampMs: 0);
        Assert.False(Assert.Single(image.Brokers).Value.Fenced);
        return image;
    }

    private sealed class Submissions : IControllerChannel
    {
        public int Count { get; private set; }

        public BrokerId Leader => BrokerId.None;

        public string? UnavailableReason => null;

        public void Submit(
            ControllerCommand command, WorkItem whenDone, IMailbox mailbox, ForwardedClient? client = null) => Count++;
    }
}
