using System.Net;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>What many failed logins do to further logins.</summary>
public sealed class LoginFloodTests
{
    private const int Flood = 120;

    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(4);
    private static readonly IPAddress Shared = IPAddress.Parse("127.0.0.2");

    private readonly TestReactor _reactor = new();

    [Fact]
    public void A_connection_has_low_priority_until_it_has_logged_in()
    {
        Acceptor acceptor = Listen(new ConnectionLimits());
        Assert.True(LogIn(acceptor, Shared, "wrong").IsLowPriority);
        Assert.False(LogIn(acceptor, Shared, "right").IsLowPriority);
    }

    [Fact]
    public void Only_the_failures_of_an_address_that_keeps_failing_wait_longer()
    {
        Acceptor acceptor = Listen(new ConnectionLimits());
        ScriptedTransport[] flood = [.. Enumerable.Range(0, Flood).Select(_ => LogIn(acceptor, Shared, "wrong"))];
        ScriptedTransport elsewhere = LogIn(acceptor, IPAddress.Loopback, "wrong");
        Assert.Equal(2, LogIn(acceptor, Shared, "right").TakeFrames().Count);

        _reactor.Advance(FailureDelay + Tick);
        Assert.True(elsewhere.IsClosed);
        Assert.Equal(LoginBackoff.FreeFailures, flood.Count(static transport => transport.IsClosed));
        _reactor.Advance(LoginBackoff.DelayMax);
        Assert.All(
            flood, static transport => Assert.Equal((true, 2), (transport.IsClosed, transport.TakeFrames().Count)));

        _reactor.Advance(TimeSpan.FromMinutes(1));
        ScriptedTransport later = LogIn(acceptor, Shared, "wrong");
        _reactor.Advance(FailureDelay + Tick);
        Assert.True(later.IsClosed);
    }

    [Fact]
    public void Held_failures_leave_half_of_the_connections_of_an_address_free()
    {
        Acceptor acceptor = Listen(new ConnectionLimits { ConnectionsPerAddressMax = 40 });
        List<ScriptedTransport> flood = [];
        for (int round = 0; round < 8; round++)
        {
            flood.AddRange(Enumerable.Range(0, 15).Select(_ => LogIn(acceptor, Shared, "wrong")));
            _reactor.Advance(FailureDelay + Tick);
            Assert.InRange(flood.Count(static transport => !transport.IsClosed), 1, 20);
        }
    }

    [Fact]
    public void The_number_of_held_connections_is_limited()
    {
        LoginBackoff backoff = new();
        Assert.Equal(
            LoginBackoff.HeldMax,
            Enumerable.Range(0, 2000).Count(_ => backoff.Hold(Shared, _reactor.Now) > TimeSpan.Zero));
        backoff.Release();
        Assert.Equal(LoginBackoff.DelayMax, backoff.Hold(Shared, _reactor.Now));
    }

    private Acceptor Listen(ConnectionLimits limits)
    {
        RequestDispatcher dispatcher = new(authorizer: null);
        dispatcher.Add(
            new NoSaslHandler<SaslHandshakeRequest>(ApiKey.SaslHandshake, static _ => new SaslHandshakeResponse()));
        dispatcher.Add(new NoSaslHandler<SaslAuthenticateRequest>(
            ApiKey.SaslAuthenticate, static _ => new SaslAuthenticateResponse()));
        return new Acceptor(
            "SASL",
            limits,
            new ConnectionQuota(limits),
            dispatcher,
            new ReactorWorkspaces([_reactor], _reactor),
            new PartialRequests(new BufferPool()),
            new ConnectionCounters(TimeProvider.System))
        {
            LoginPartials = new PartialRequests(new BufferPool()),
            Sasl = new SaslListener
            {
                Mechanisms = [new OfferedMechanism("PLAIN", static () => new OnePassword(), 0)],
                MessageBytesMax = 1024,
                LoginTimeout = TimeSpan.FromSeconds(15),
                FailureDelay = FailureDelay,
                SlowSteps = _reactor,
                Time = TimeProvider.System,
                Failures = new LoginFailureLog(static _ => { }),
            },
        };
    }

    private ScriptedTransport LogIn(Acceptor acceptor, IPAddress from, string password)
    {
        ScriptedTransport transport = new(_reactor, from, sentBytesMax: 1024);
        transport.Handler = Assert.IsType<Connection>(acceptor.Accept(transport));
        // SaslHandshake version 1 and SaslAuthenticate version 0, without a client id.
        transport.Arrive(Wire.WithLength([0, 17, 0, 1, 0, 0, 0, 1, 0xFF, 0xFF, 0, 5, .. "PLAIN"u8]));
        transport.Arrive(
            Wire.WithLength([.. SaslSession.BareHeader, .. Wire.WithLength(Encoding.UTF8.GetBytes(password))]));
        return transport;
    }

    private sealed class OnePassword : ISaslServer
    {
        public bool IsSlow => false;

        public SaslOutcome Evaluate(byte[] message) => message.AsSpan().SequenceEqual("right"u8)
            ? SaslOutcome.Success(KafkaPrincipal.User("ann"), reply: null)
            : SaslOutcome.Fail("wrong password", "Correct it");
    }
}
