using System.Net;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Broker.Tests;

/// <summary>A host name with several addresses. Nothing is resolved or connected: the test gives the results.</summary>
public sealed class SeveralAddressesTests
{
    private const string First = "127.0.0.1";
    private const string Second = "127.0.0.2";
    private const string Six = "::1";

    private readonly SimulatedWorld _world = new(7);
    private readonly TestReactor _reactor = new();
    private readonly List<PeerResult<ListGroupsResponse>> _answers = [];

    [Theory]
    [InlineData(true, true, true, true)]
    [InlineData(true, true, false, true)]
    [InlineData(true, false, true, false)]
    [InlineData(false, true, true, false)]
    public void All_are_tried_and_only_refusals_of_a_whole_family_show_that_the_process_has_ended(
        bool first, bool second, bool six, bool hasEnded)
    {
        Ask();
        foreach (bool isRefused in new[] { first, second, six })
        {
            Assert.Empty(_answers);
            _reactor.Connecting.Dequeue().ConnectFailed(new ConnectFailure(isRefused, "failed"));
            _reactor.Run();
        }

        Assert.Equal(
            hasEnded ? PeerFailureKind.Refused : PeerFailureKind.Unreachable, Assert.Single(_answers).Failure.Kind);
    }

    [Fact]
    public void A_connection_that_ends_in_its_TLS_handshake_is_reported_like_one_that_ends_later()
    {
        Ask();
        while (_reactor.Connecting.TryDequeue(out IConnectionAcceptor? connecting))
        {
            connecting.ConnectFailed(new ConnectFailure(IsRefused: false, "closed") { IsClosedByPeer = true });
            _reactor.Run();
        }

        Assert.Equal(PeerFailureKind.Disconnected, Assert.Single(_answers).Failure.Kind);
    }

    [Fact]
    public void The_one_that_worked_comes_first_and_then_those_of_IPv4()
    {
        AddressAttempts attempts = new();
        IPEndPoint[] all = [.. new[] { Six, First, Second }.Select(static text => new IPEndPoint(Parse(text), 9092))];
        attempts.Begin(all);
        Assert.Equal([all[1], all[2]], [attempts.Next(), attempts.Next()]);
        attempts.OnConnected();

        attempts.Begin(all);

        Assert.Equal(
            [all[2], all[1], all[0], null], [attempts.Next(), attempts.Next(), attempts.Next(), attempts.Next()]);
    }

    private static IPAddress Parse(string address) => IPAddress.Parse(address);

    private void Ask()
    {
        NodeSeams seams = _world.AddNode("alone").Start() with { Network = new OneReactor(_reactor) };
        PeerOptions options = new() { LookUp = static _ => [Parse(Six), Parse(First), Parse(Second)] };
        new PeerNetwork(seams, new ReactorWorkspaces([_reactor], _reactor), options)
            .Open("alone", static () => new PeerAddress(new BrokerId(2), "other.invalid", 9092))
            .Send(new PeerCall<ListGroupsResponse>(
                new ListGroupsRequest(), TimeSpan.FromSeconds(30), _reactor, _answers.Add));
        _reactor.Run();
        _world.RunFor(TimeSpan.FromSeconds(1));
        _reactor.Run();
    }

    private sealed class OneReactor(IReactor reactor) : INetwork
    {
        public IReadOnlyList<IReactor> Reactors => [reactor];

        public IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor) => throw new NotSupportedException();
    }
}
