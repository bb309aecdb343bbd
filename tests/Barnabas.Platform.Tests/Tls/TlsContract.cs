using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Platform.Tests;

/// <summary>What TLS does with either library.</summary>
public abstract class TlsContract(Func<TransportOptions, PlatformSeams> create) : IDisposable
{
    private static readonly DateTimeOffset Begin = DateTimeOffset.UtcNow.AddDays(-3);
    private static readonly DateTimeOffset End = Begin.AddDays(6);
    private static readonly CertificateAuthority Root = CertificateAuthority.Create("CN=root", Begin, End);
    private static readonly CertificateAuthority Issuer = Root.Delegate("CN=issuer", Begin, End);
    private static readonly CertifiedKey ServerKey = Issuer.Issue("CN=server", Begin, End, "server", "127.0.0.1");

    private static readonly TlsParameters Server = With(ServerKey, isServer: true);
    private static readonly TlsParameters Client = With(null, isServer: false);

    private readonly RealStage _stage = new(create);
    private readonly ConcurrentQueue<TlsFailure> _serverFailures = new();
    private readonly ConcurrentQueue<TlsFailure> _clientFailures = new();

    private ITlsProvider Tls => _stage.Seams.Tls!;

    [Theory]
    [InlineData(SslProtocols.Tls12, "TLSv1.2")]
    [InlineData(SslProtocols.Tls13, "TLSv1.3")]
    public void An_echo_returns_every_byte_in_order(SslProtocols protocol, string name)
    {
        byte[] bytes = RandomBytes(2_000_000);
        TestAcceptor client = new(begin: peer => peer.Send(bytes));
        Connect(Listen(Server, new TestAcceptor(echo: true)), Client with { Protocols = protocol }, client);
        _stage.Until(() => !client.Peers.IsEmpty && client.Only.ReceivedCount == bytes.Length);
        Assert.True(bytes.AsSpan().SequenceEqual(client.Only.Received));
        Assert.Equal(name, client.Only.Connection.Tls!.Protocol);
    }

    [Fact]
    public void What_was_accepted_before_closing_reaches_a_slow_peer()
    {
        byte[] bytes = RandomBytes(1_000_000);
        using IDiskFile file = _stage.Seams.Disk.Open($"{_stage.Directory}/a", FileOpening.CreateOrKeep);
        file.Write(bytes, 0);
        (TestPeer server, TestPeer client) = Pair();
        On(client, () => client.Connection.NotifyWhenReadable(false));
        int sent = 0;
        On(server, () =>
        {
            while (server.Connection.SendFile(file, 7 + sent, bytes.Length) is { Count: > 0 } result)
            {
                sent += result.Count;
            }

            server.Connection.Close();
        });
        Assert.InRange(sent, 1, bytes.Length - 8);
        On(client, () => client.Connection.NotifyWhenReadable(true));
        _stage.Until(() => client.Closings == 1 && server.Closings == 1);
        Assert.True(bytes.AsSpan(7, sent).SequenceEqual(client.Received));
    }

    [Fact]
    public void Bytes_that_have_left_the_socket_are_still_reported()
    {
        (TestPeer server, TestPeer client) = Pair();
        int calls = 0;
        server.WhenReadable = () =>
        {
            if (server.Connection.Receive(new byte[1]).Count == 1 && Interlocked.Increment(ref calls) == 10)
            {
                server.Connection.NotifyWhenReadable(false);
            }
        };
        On(client, () => client.Send(new byte[50]));
        _stage.Until(() => Volatile.Read(ref calls) == 10);
        On(server, () => Assert.Equal(10, calls));
        On(server, () => server.Connection.NotifyWhenReadable(true));
        _stage.Until(() => Volatile.Read(ref calls) == 50);
    }

    [Theory]
    [InlineData(TlsClientAuth.None, "valid", null)]
    [InlineData(TlsClientAuth.Requested, "none", null)]
    [InlineData(TlsClientAuth.Requested, "valid", "CN=alice")]
    [InlineData(TlsClientAuth.Required, "valid", "CN=alice")]
    public void A_verified_certificate_names_the_user(TlsClientAuth auth, string certificate, string? user)
    {
        TestAcceptor server = new();
        IPEndPoint address = Listen(Server with { ClientAuth = auth, MapUser = DistinguishedName.Format }, server);
        Connect(address, With(ClientKey(certificate), isServer: false), new TestAcceptor(begin: Greet));
        _stage.Until(() => !server.Peers.IsEmpty && server.Only.ReceivedCount > 0);
        Assert.Equal(user, server.Only.Connection.Tls!.User);
    }

    [Theory]
    [InlineData(TlsClientAuth.Required, "none", TlsFailureKind.CertificateMissing)]
    [InlineData(TlsClientAuth.Required, "expired", TlsFailureKind.CertificateExpired)]
    [InlineData(TlsClientAuth.Required, "future", TlsFailureKind.CertificateExpired)]
    [InlineData(TlsClientAuth.Required, "expired issuer", TlsFailureKind.CertificateExpired)]
    [InlineData(TlsClientAuth.Required, "foreign", TlsFailureKind.CertificateUntrusted)]
    [InlineData(TlsClientAuth.Requested, "foreign", TlsFailureKind.CertificateUntrusted)]
    [InlineData(TlsClientAuth.Required, "self-signed", TlsFailureKind.CertificateUntrusted)]
    [InlineData(TlsClientAuth.Required, "without chain", TlsFailureKind.CertificateUntrusted)]
    [InlineData(TlsClientAuth.Required, "issued by a client", TlsFailureKind.CertificateInvalid)]
    [InlineData(TlsClientAuth.Required, "valid", TlsFailureKind.NoUser)]
    public void No_byte_of_a_client_with_a_bad_certificate_arrives(
        TlsClientAuth auth, string certificate, TlsFailureKind kind)
    {
        TlsParameters client = With(ClientKey(certificate), isServer: false);
        foreach (SslProtocols protocol in (SslProtocols[])[SslProtocols.Tls12, SslProtocols.Tls13])
        {
            TestAcceptor server = new();
            IPEndPoint address = Listen(Server with { ClientAuth = auth, MapUser = static _ => null }, server);
            Connect(address, client with { Protocols = protocol }, new TestAcceptor(begin: Greet));
            _stage.Until(() => !_serverFailures.IsEmpty);
            Assert.True(_serverFailures.TryDequeue(out TlsFailure? failure));
            Assert.Equal(kind, failure.Kind);
            On(server.Only, server.Only.Connection.Close);
            Assert.Equal((0, null), (server.Only.ReceivedCount, server.Only.Connection.Tls));
        }
    }

    [Theory]
    [InlineData("server", true, null)]
    [InlineData("127.0.0.1", true, null)]
    [InlineData("::ffff:127.0.0.1", true, null)]
    [InlineData("other", false, null)]
    [InlineData("other", true, TlsFailureKind.WrongHost)]
    [InlineData("127.0.0.2", true, TlsFailureKind.WrongHost)]
    public void The_host_name_is_checked(string host, bool isChecked, TlsFailureKind? kind) =>
        Assert.Equal(kind, Tls.TryHandshake(Client with { ChecksHostName = isChecked }, Server, host)?.Kind);

    [Fact]
    public void A_chain_may_end_at_any_trusted_certificate()
    {
        Assert.Null(Tls.TryHandshake(Client with { Trusted = [Issuer.Key.Certificate] }, Server, "server"));
        Assert.Null(Tls.TryHandshake(Client with { Trusted = [ServerKey.Certificate] }, Server, "server"));
        Assert.Equal(
            TlsFailureKind.CertificateUntrusted,
            Tls.TryHandshake(Client with { Trusted = null }, Server, "server")?.Kind);
    }

    [Fact]
    public void Two_authorities_may_have_one_name()
    {
        CertifiedKey[] both = [Bare("CN=ca", null, Authority()), Bare("CN=ca", null, Authority())];
        TlsParameters server =
            Server with { ClientAuth = TlsClientAuth.Required, Trusted = [.. both.Select(key => key.Certificate)] };
        Assert.All(both, key => Assert.Null(Tls.TryHandshake(With(Bare("CN=a", key), false), server, "server")));
        Assert.NotNull(
            Tls.TryHandshake(With(Bare("CN=a", Bare("CN=ca", null, Authority())), false), server, "server"));

        static X509Extension Authority() => X509BasicConstraintsExtension.CreateForCertificateAuthority();
    }

    [Fact]
    public void A_certificate_that_is_itself_trusted_needs_no_usage()
    {
        CertifiedKey key = Bare("CN=a", null, new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false));
        TlsParameters server = Server with { ClientAuth = TlsClientAuth.Required, Trusted = [key.Certificate] };
        Assert.Null(Tls.TryHandshake(With(key, isServer: false), server, "server"));
    }

    [Theory]
    [InlineData("2.5.29.37.0", X509KeyUsageFlags.DigitalSignature, true)]
    [InlineData("1.3.6.1.5.5.7.3.1", X509KeyUsageFlags.DigitalSignature, false)]
    public void The_usage_of_a_client_is_checked(string usage, X509KeyUsageFlags flags, bool isAccepted)
    {
        CertifiedKey key = Bare(
            "CN=a",
            Root.Key,
            new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false),
            new X509KeyUsageExtension(flags, critical: false));
        TlsParameters server = Server with { ClientAuth = TlsClientAuth.Required };
        Assert.Equal(isAccepted, Tls.TryHandshake(With(key, isServer: false), server, "server") is null);
    }

    [Theory]
    [InlineData("CN=127.0.0.1", "127.0.0.1", TlsFailureKind.WrongHost)]
    [InlineData("CN=server", "SERVER", null)]
    [InlineData("CN=other, CN=server", "server", TlsFailureKind.WrongHost)]
    [InlineData("CN=x*.test", "xn--bcher-kva.test", TlsFailureKind.WrongHost)]
    [InlineData("CN=*.a.test", "b.a.test", null)]
    [InlineData("CN=*.a.test", "c.b.a.test", TlsFailureKind.WrongHost)]
    public void The_common_name_counts_only_for_a_host_name(string subject, string host, TlsFailureKind? kind) =>
        Assert.Equal(kind, Tls.TryHandshake(Client, With(Bare(subject, Root.Key), isServer: true), host)?.Kind);

    [Fact]
    public void Versions_and_cipher_suites_can_be_restricted()
    {
        TlsParameters only12 = Server with { Protocols = SslProtocols.Tls12 };
        Assert.NotNull(Tls.TryHandshake(Client with { Protocols = SslProtocols.Tls13 }, only12, "server"));
        TlsParameters chacha = Server with { CipherSuites = [TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256] };
        Assert.NotNull(
            Tls.TryHandshake(Client with { CipherSuites = [TlsCipherSuite.TLS_AES_128_GCM_SHA256] }, chacha, "server"));
        Assert.NotNull(Tls.TryHandshake(Client with { Protocols = SslProtocols.Tls12 }, chacha, "server"));
        Assert.Equal("TLS_CHACHA20_POLY1305_SHA256", Pair(chacha).Client.Connection.Tls!.CipherSuite);
    }

    [Fact]
    public void A_failed_handshake_is_a_failure_to_connect()
    {
        TestAcceptor client = new();
        Connect(Listen(Server, new TestAcceptor()), Client, client, host: "other");
        _stage.Until(() => !client.Failures.IsEmpty);
        ConnectFailure failure = Assert.Single(client.Failures);
        Assert.False(failure.IsRefused);
        Assert.Contains("wanted other, alternative names [server, 127.0.0.1]", failure.Reason);
        Assert.Empty(client.Peers);
    }

    [Fact]
    public void A_server_that_closes_in_the_handshake_is_told_from_one_that_refuses()
    {
        TestAcceptor client = new();
        Connect(Listen(Server, new TestAcceptor(refuse: true)), Client, client);
        _stage.Until(() => !client.Failures.IsEmpty);
        Assert.True(Assert.Single(client.Failures) is { IsRefused: false, IsClosedByPeer: true });
    }

    [Fact]
    public void A_Kafka_request_is_recognised_and_gets_no_alert()
    {
        using Socket socket = Open(Listen(Server, new TestAcceptor()));
        socket.Send([0, 0, 0, 13, 0, 18, 0, 0, 0, 0, 0, 1, 0, 3, .. "app"u8]);
        Assert.Equal(0, socket.Receive(new byte[10]));
        Assert.Equal(new TlsFailure(TlsFailureKind.PlaintextKafka, "client id 'app'"), Assert.Single(_serverFailures));
    }

    [Fact]
    public void A_stalled_handshake_times_out()
    {
        TlsEndpointOptions options = Options(_serverFailures) with { HandshakeTimeout = TimeSpan.FromMilliseconds(20) };
        using Socket socket = Open(Listen(Tls.Open(options, Server), new TestAcceptor()));
        Assert.Equal(0, socket.Receive(new byte[10]));
        Assert.Equal(TlsFailureKind.TimedOut, Assert.Single(_serverFailures).Kind);
    }

    [Fact]
    public void Stalled_handshakes_make_room_for_new_ones()
    {
        TestAcceptor server = new();
        IPEndPoint address = Listen(Tls.Open(Options(_serverFailures) with { HandshakesMax = 3 }, Server), server);
        List<Socket> stalled = [.. Enumerable.Range(0, 5).Select(_ => Open(address))];
        _stage.Until(() => _serverFailures.Count == 2);
        TestAcceptor client = new();
        Connect(address, Client, client);
        _stage.Until(() => !client.Peers.IsEmpty && server.Peers.Sum(static peer => peer.Closings) == 3);
        Assert.All(_serverFailures, static failure => Assert.Equal(TlsFailureKind.TooManyHandshakes, failure.Kind));
        stalled.ForEach(static socket => socket.Dispose());
    }

    [Fact]
    public void Random_records_close_only_their_connection()
    {
        TestAcceptor server = new();
        IPEndPoint address = Listen(Server, server);
        Random random = new(1);
        for (int i = 0; i < 100; i++)
        {
            byte[] bytes = new byte[random.Next(9, 300)];
            random.NextBytes(bytes);
            // The headers of a record and of a hello, with right or wrong lengths.
            byte[] head = [0x16, 3, 1, 0, (byte)(bytes.Length - 5), 1, 0, 0, (byte)(bytes.Length - 9)];
            head.AsSpan(0, random.Next(head.Length + 1)).CopyTo(bytes);
            using Socket socket = Open(address);
            socket.Send(bytes);
        }

        _stage.Until(() => server.Peers.Sum(static peer => peer.Closings) == 100);
        Assert.All(server.Peers, static peer => Assert.Equal(0, peer.ReceivedCount));
        Assert.NotNull(Pair().Client.Connection.Tls);
    }

    [Fact]
    public async Task A_changed_record_ends_the_connection()
    {
        TestAcceptor server = new();
        using Socket socket = Open(Listen(Server, server));
        await using SslStream stream = new(new NetworkStream(socket));
        await stream.AuthenticateAsClientAsync(new SslStreamOptions(Client).ForClient("server", static _ => { }));
        stream.Write([1, 2, 3]);
        // SslStream drops the valid records that it decrypts together with an invalid one.
        _stage.Until(() => server.Only.ReceivedCount == 3);
        socket.Send([0x17, 3, 3, 0, 40, .. new byte[40]]);
        _stage.Until(() => server.Only.Closings == 1);
        Assert.Equal([1, 2, 3], server.Only.Received);
        Assert.Equal(TlsFailureKind.Protocol, Assert.Single(_serverFailures).Kind);
    }

    [Fact]
    public void New_parameters_apply_to_new_connections_only()
    {
        ITlsEndpoint endpoint = Tls.Open(Options(_serverFailures), Server);
        IPEndPoint address = Listen(endpoint, new TestAcceptor(echo: true));
        TestAcceptor before = new(begin: Greet);
        Connect(address, Client, before);
        _stage.Until(() => !before.Peers.IsEmpty && before.Only.ReceivedCount == 1);
        endpoint.Update(With(Issuer.Issue("CN=renamed", Begin, End, "renamed"), isServer: true));
        GC.Collect();
        GC.WaitForPendingFinalizers();
        TestAcceptor after = new(begin: Greet);
        Connect(address, Client, after, host: "renamed");
        On(before.Only, () => Greet(before.Only));
        _stage.Until(() => before.Only.ReceivedCount == 2 && !after.Peers.IsEmpty && after.Only.ReceivedCount == 1);
    }

    public void Dispose()
    {
        _stage.Dispose();
        Assert.Empty(_stage.Faults);
        GC.SuppressFinalize(this);
    }

    /// <summary>The bytes that a server's reactor allocates for a hundred echoes, at best.</summary>
    protected long AllocatedForEchoes(int bytes)
    {
        byte[] buffer = new byte[bytes];
        TestAcceptor server = new(begin: peer => peer.WhenReadable = () =>
            peer.Connection.Send(buffer.AsSpan(0, peer.Connection.Receive(buffer).Count)));
        using Socket socket = Open(Listen(Server, server));
        socket.NoDelay = true;
        using SslStream stream = new(new NetworkStream(socket));
        stream.AuthenticateAsClient(new SslStreamOptions(Client).ForClient("server", static _ => { }));
        byte[] message = new byte[bytes];
        long[] totals = new long[5];
        foreach (int window in Enumerable.Range(0, totals.Length))
        {
            for (int i = 0; i < 100; i++)
            {
                stream.Write(message);
                stream.ReadExactly(message);
            }

            On(server.Only, () => totals[window] = GC.GetAllocatedBytesForCurrentThread());
        }

        return totals.Zip(totals.Skip(1), static (before, after) => after - before).Min();
    }

    private static TlsParameters With(CertifiedKey? key, bool isServer) => new()
    {
        IsServer = isServer,
        Certificate = key?.Certificate,
        Chain = key?.Chain ?? [],
        Trusted = [Root.Key.Certificate],
    };

    private static CertifiedKey? ClientKey(string kind) => kind switch
    {
        "none" => null,
        "valid" => Issuer.Issue("CN=alice", Begin, End),
        "expired" => Issuer.Issue("CN=alice", Begin, Begin.AddDays(1)),
        "future" => Issuer.Issue("CN=alice", End.AddDays(-1), End),
        "expired issuer" => Root.Delegate("CN=old", Begin, Begin.AddDays(1)).Issue("CN=alice", Begin, End),
        "foreign" => CertificateAuthority.Create("CN=other root", Begin, End).Issue("CN=alice", Begin, End),
        "self-signed" => CertificateAuthority.Create("CN=alice", Begin, End).Key,
        "without chain" => Root.Delegate("CN=unsent", Begin, End).Issue("CN=alice", Begin, End) with { Chain = [] },
        _ => new CertificateAuthority(Root.Issue("CN=bob", Begin, End)).Issue("CN=alice", Begin, End),
    };

    /// <summary>A certificate without key identifiers.</summary>
    private static CertifiedKey Bare(string subject, CertifiedKey? issuer, params X509Extension[] extensions)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa? issuerKey = issuer?.Certificate.GetECDsaPrivateKey();
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        using X509Certificate2 certificate = request.Create(
            issuer?.Certificate.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            Begin,
            End,
            [1, .. RandomNumberGenerator.GetBytes(8)]);
        return new CertifiedKey(certificate.CopyWithPrivateKey(key), []);
    }

    private static byte[] RandomBytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private static void Greet(TestPeer peer) => peer.Send([1]);

    private static TlsEndpointOptions Options(ConcurrentQueue<TlsFailure> failures) =>
        new("tls") { Failed = (_, failure) => failures.Enqueue(failure), HandshakeTimeout = TimeSpan.FromMinutes(1) };

    private static Socket Open(IPEndPoint address)
    {
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 30_000 };
        socket.Connect(address);
        return socket;
    }

    private IPEndPoint Listen(TlsParameters parameters, TestAcceptor acceptor) =>
        Listen(Tls.Open(Options(_serverFailures), parameters), acceptor);

    private IPEndPoint Listen(ITlsEndpoint endpoint, TestAcceptor acceptor) =>
        _stage.Seams.Network.Listen(_stage.Anywhere, endpoint.Secure(acceptor)).Local;

    private void Connect(IPEndPoint address, TlsParameters parameters, TestAcceptor acceptor, string host = "server") =>
        _stage.Seams.Network.Reactors[1].Connect(
            address, Tls.Open(Options(_clientFailures), parameters).Secure(host, acceptor));

    private (TestPeer Server, TestPeer Client) Pair(TlsParameters? parameters = null)
    {
        TestAcceptor server = new();
        TestAcceptor client = new();
        Connect(Listen(parameters ?? Server, server), Client, client);
        _stage.Until(() => !client.Peers.IsEmpty && !server.Peers.IsEmpty && server.Only.Connection.Tls is not null);
        return (server.Only, client.Only);
    }

    private void On(TestPeer peer, Action action)
    {
        bool done = false;
        peer.Connection.Reactor.Post(new TestItem(() =>
        {
            action();
            Volatile.Write(ref done, true);
        }));
        _stage.Until(() => Volatile.Read(ref done));
    }
}
