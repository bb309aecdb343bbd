using System.Diagnostics;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>The stages of a login, and what a connection can do before, during and after it.</summary>
public sealed class SaslListenerTests(SaslNode node) : IClassFixture<SaslNode>
{
    private const short Failed = (short)ErrorCode.SaslAuthenticationFailed;

    public static TheoryData<string> Mechanisms => ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

    private IReadOnlyList<string> Log => node.Node.Events.RefusedConnections;

    [Theory]
    [MemberData(nameof(Mechanisms))]
    public void A_client_logs_in_with_each_version(string mechanism)
    {
        for (short version = 0; version <= 2; version++)
        {
            using RawConnection connection = node.Connect();
            Assert.Equal(0, connection.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ErrorCode);
            Assert.Equal(0, connection.LogIn(mechanism, node.ClientOf(mechanism), version).ErrorCode);
            Assert.Equal("alice", connection.User());
        }
    }

    [Theory]
    [MemberData(nameof(Mechanisms))]
    public void After_a_handshake_of_version_0_messages_have_no_header(string mechanism)
    {
        using RawConnection connection = node.Connect();
        Assert.Equal(0, connection.Shake(mechanism, version: 0).ErrorCode);
        ISaslClient client = node.ClientOf(mechanism, "bob");
        for (byte[]? message = client.Begin(); message is not null; message = client.Respond(connection.Receive()!))
        {
            connection.Send(Wire.WithLength(message));
        }

        Assert.Equal("bob", connection.User());
    }

    [Fact]
    public void A_wrong_password_without_a_header_closes_the_connection()
    {
        using RawConnection connection = node.Connect();
        connection.Shake("PLAIN", version: 0);
        connection.Send(Wire.WithLength("\0bob\0wrong"u8));
        Assert.True(connection.IsClosedByNode());
    }

    [Theory]
    [MemberData(nameof(Mechanisms))]
    public void Wrong_credentials_are_refused_after_a_delay_and_logged_once(string mechanism)
    {
        for (int attempt = 0; attempt < 3; attempt++)
        {
            using RawConnection connection = node.Connect();
            long began = Stopwatch.GetTimestamp();
            Assert.Equal(Failed, connection.LogIn(mechanism, node.ClientOf(mechanism, password: "guess")).ErrorCode);
            Assert.True(Stopwatch.GetElapsedTime(began).TotalMilliseconds >= SaslNode.FailureDelayMs / 2);
            Assert.False(connection.IsServed());
        }

        string cause = mechanism == "OAUTHBEARER" ? "audience of the token is 'other'" : "password for user 'alice'";
        string line = Assert.Single(Log, line => line.Contains(mechanism) && line.Contains(cause));
        Assert.Contains("from 127.0.0.1:", line);
        Assert.DoesNotContain("guess", line);
    }

    /// <summary>Nor does the log get a name that does not exist, which may be a password.</summary>
    [Theory]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-512")]
    public void An_unknown_user_gets_the_answer_of_a_wrong_password(string mechanism)
    {
        using RawConnection known = node.Connect();
        using RawConnection unknown = node.Connect();
        Assert.Equal(
            known.LogIn(mechanism, node.ClientOf(mechanism, "bob", "guess")).ErrorMessage,
            unknown.LogIn(mechanism, node.ClientOf(mechanism, SaslNode.Password, "bob")).ErrorMessage);
        Assert.Contains(Log, line => line.Contains(mechanism) && line.Contains("the user is unknown"));
        Assert.DoesNotContain(Log, static line => line.Contains("horse"));
    }

    /// <summary>I-93.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_other_request_is_served_before_the_login(bool afterHandshake)
    {
        List<RawConnection> connections = [];
        foreach (ApiKeyFacts api in ApiKeys.All.Where(api => !api.Retired
            && api.Key is not (ApiKey.ApiVersions or ApiKey.SaslHandshake)
            && !(afterHandshake && api.Key == ApiKey.SaslAuthenticate)))
        {
            Type type = ApiMessages.CreateRequest(api.Key)!.GetType();
            connections.Add(node.Connect());
            Assert.True(!afterHandshake || connections[^1].Shake("PLAIN").ErrorCode == 0);
            connections[^1].Send(Wire.Frame((IApiMessage)Activator.CreateInstance(type)!, api.HighestVersion));
        }

        Assert.All(connections, static connection => Assert.True(connection.IsClosedByNode()));
        connections.ForEach(static connection => connection.Dispose());
        Assert.Contains(Log, static line => line.Contains("Set its security.protocol to SASL_PLAINTEXT"));
    }

    [Theory]
    [InlineData(SaslNode.Password, true)]
    [InlineData("guess", false)]
    public void Requests_behind_the_login_wait_for_its_result(string password, bool isServed)
    {
        using RawConnection connection = node.Connect();
        connection.Send(
        [
            .. Wire.Frame(new SaslHandshakeRequest { Mechanism = "OAUTHBEARER" }, 1),
            .. Wire.Frame(
                new SaslAuthenticateRequest { AuthBytes = node.ClientOf("OAUTHBEARER", "bob", password).Begin() }, 1),
            .. Wire.Frame(new MetadataRequest { Topics = [] }, 9),
        ]);
        Assert.NotNull(connection.Receive());
        Assert.NotNull(connection.Receive());
        Assert.Equal(isServed, connection.Receive() is not null);
    }

    [Fact]
    public void An_unsupported_mechanism_is_answered_with_the_supported_ones()
    {
        using RawConnection connection = node.Connect();
        SaslHandshakeResponse response = connection.Shake("GSSAPI");
        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, (ErrorCode)response.ErrorCode);
        Assert.Equal(["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"], response.Mechanisms);
        Assert.True(connection.IsClosedByNode());
    }

    [Fact]
    public void Requests_out_of_turn_get_an_illegal_state()
    {
        const short Illegal = (short)ErrorCode.IllegalSaslState;
        using RawConnection twice = node.Connect();
        twice.Shake("PLAIN");
        Assert.Equal(Illegal, twice.Shake("PLAIN").ErrorCode);
        using RawConnection late = node.Connect();
        late.Shake("PLAIN");
        Assert.Equal(Illegal, late.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ErrorCode);
        using RawConnection done = node.ConnectAs("alice");
        Assert.Equal(Illegal, done.Shake("PLAIN").ErrorCode);
        Assert.Equal(Illegal, done.Authenticate($"\0bob\0{SaslNode.Password}").ErrorCode);
        Assert.Equal("alice", done.User());
    }

    /// <summary>CVE-2022-34917, CVE-2026-111108: a length is refused before its bytes arrive.</summary>
    [Theory]
    [InlineData(false, 17_000)]
    [InlineData(true, 524_289)]
    public void Frames_are_small_before_the_login(bool afterHandshake, int length)
    {
        using RawConnection connection = node.Connect();
        Assert.True(!afterHandshake || connection.Shake("PLAIN").ErrorCode == 0);
        connection.Send(Wire.WithLength(length, []));
        Assert.True(connection.IsClosedByNode());
        Assert.Contains(Log, line => line.Contains($"{length} bytes"));
    }

    [Fact]
    public void Messages_and_requests_may_be_as_large_as_their_limits()
    {
        using RawConnection connection = node.Connect();
        Dictionary<string, string> large = new() { ["padding"] = new string('x', 520_000) };
        Assert.Equal(0, connection.LogIn("OAUTHBEARER", new OAuthBearerClient(node.Provider.Token(), large)).ErrorCode);
        Assert.Equal(
            ErrorCode.DelegationTokenNotFound,
            (ErrorCode)connection.Ask<RenewDelegationTokenResponse>(
                new RenewDelegationTokenRequest { Hmac = new byte[1 << 20] }, 2).ErrorCode);
    }

    [Theory]
    [InlineData(short.MinValue)]
    [InlineData(short.MaxValue)]
    public void A_client_may_ask_for_versions_again_after_an_unknown_one(short version)
    {
        using RawConnection connection = node.Connect();
        connection.Send(Wire.WithLength([.. Wire.Header((short)ApiKey.ApiVersions, version), 0]));
        ApiVersionsResponse refusal = Wire.Decode<ApiVersionsResponse>(connection.Receive()!, 0);
        Assert.Equal(ErrorCode.UnsupportedVersion, (ErrorCode)refusal.ErrorCode);
        Assert.Equal(0, connection.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ErrorCode);
    }

    [Fact]
    public void Asking_for_versions_does_not_go_on_for_ever()
    {
        using RawConnection connection = node.Connect();
        int answers = 0;
        do
        {
            connection.Send(Wire.Frame(new ApiVersionsRequest(), 0));
        }
        while (connection.Receive() is not null && ++answers < 100);

        Assert.Equal(3, answers);
    }

    [Fact]
    public void A_login_that_stalls_is_closed()
    {
        using RawConnection silent = node.Connect("BRIEF");
        using RawConnection truncated = node.Connect("BRIEF");
        truncated.Send([.. Wire.Frame(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1), 0, 0, 1, 0, 0]);
        _ = truncated.Receive();
        Assert.True(silent.IsClosedByNode());
        Assert.True(truncated.IsClosedByNode());
        Assert.Contains(Log, static line => line.Contains("barnabas.sasl.login.timeout.ms"));
    }

    [Fact]
    public void An_expired_session_can_only_log_in_again()
    {
        using RawConnection renewing = node.Connect("BRIEF");
        Assert.Equal(200, renewing.LogIn("PLAIN", node.ClientOf("PLAIN")).SessionLifetimeMs);
        using RawConnection idle = node.Connect("BRIEF");
        idle.LogIn("PLAIN", node.ClientOf("PLAIN"));
        Thread.Sleep(300);
        Assert.False(idle.IsServed());
        Assert.Equal(200, renewing.LogIn("PLAIN", node.ClientOf("PLAIN")).SessionLifetimeMs);
    }

    /// <summary>I-93.</summary>
    [Theory]
    [InlineData("SCRAM-SHA-256", "alice", SaslNode.Password, null)]
    [InlineData("SCRAM-SHA-256", "alice", "guess", "during re-authentication due to invalid credentials")]
    [InlineData("SCRAM-SHA-256", "bob", SaslNode.Password, "from User.alice: User.bob")]
    [InlineData("PLAIN", "alice", SaslNode.Password, "not supported for re-authentication of mechanism")]
    public void A_repeated_login_keeps_user_and_mechanism(string mechanism, string user, string password, string? error)
    {
        using RawConnection connection = node.Connect("BRIEF");
        Assert.Equal(3_600_000, connection.LogIn("SCRAM-SHA-256", node.ClientOf("SCRAM-SHA-256")).SessionLifetimeMs);
        SaslAuthenticateResponse response = connection.LogIn(mechanism, node.ClientOf(mechanism, user, password));
        Assert.Contains(error ?? "", response.ErrorMessage);
        Assert.Equal(error is null, connection.IsServed());
    }

    [Fact]
    public void A_session_ends_with_its_token()
    {
        using RawConnection connection = node.Connect();
        Assert.InRange(connection.LogIn("OAUTHBEARER", node.ClientOf("OAUTHBEARER")).SessionLifetimeMs, 3e6, 3.6e6);
    }

    [Theory]
    [InlineData("SASL", false)]
    [InlineData("BRIEF", true)]
    public void A_token_with_an_expiry_in_milliseconds_needs_a_limit_on_sessions(string listener, bool isAccepted)
    {
        using RawConnection connection = node.Connect(listener);
        connection.Shake("OAUTHBEARER");
        string token = node.Provider.Token(("exp", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        Assert.Equal(isAccepted, connection.Authenticate($"n,,\u0001auth=Bearer {token}\u0001\u0001").AuthBytes is []);
    }

    [Fact]
    public void A_token_that_has_expired_within_the_clock_skew_gets_no_request_served()
    {
        // Repeated, because code that runs for the first time is too slow to use a very short session.
        for (int attempt = 0; attempt < 20; attempt++)
        {
            using RawConnection connection = node.Connect();
            connection.Shake("OAUTHBEARER");
            string token = node.Provider.Token(("iat", 1), ("exp", TestProvider.InSeconds(-1)));
            byte[] login = new OAuthBearerClient(token, new Dictionary<string, string>()).Begin();
            connection.Send(
            [
                .. Wire.Frame(new SaslAuthenticateRequest { AuthBytes = login }, 2),
                .. Wire.Frame(new MetadataRequest { Topics = [] }, 9),
            ]);
            _ = connection.Receive();
            Assert.True(connection.IsClosedByNode());
        }
    }

    /// <summary>CVE-2017-12610.</summary>
    [Theory]
    [InlineData("alice", 0)]
    [InlineData("bob", Failed)]
    public void Nobody_acts_for_another_user(string actsFor, short error)
    {
        using RawConnection plain = node.Connect();
        plain.Shake("PLAIN");
        Assert.Equal(error, plain.Authenticate($"{actsFor}\0alice\0{SaslNode.Password}").ErrorCode);
        using RawConnection oauth = node.Connect();
        oauth.Shake("OAUTHBEARER");
        Assert.Equal(
            error,
            oauth.Authenticate($"n,a={actsFor},\u0001auth=Bearer {node.Provider.Token()}\u0001\u0001").ErrorCode);
        Assert.Equal(error, Scram($"n,a={actsFor},", static nonce => nonce));
        Assert.Equal(error, Scram($"n,a={actsFor},", static nonce => nonce, repeated: "n,,"));
    }

    /// <summary>Apache Kafka compares it as it was sent.</summary>
    [Theory]
    [InlineData("a=b", "a=3Db", Failed)]
    [InlineData("a,b", "a=2Cb", Failed)]
    [InlineData("a=2Cb", "a=2Cb", 0)]
    [InlineData("alice", "", Failed)]
    public void An_authorization_id_is_not_unescaped(string user, string actsFor, short error)
    {
        node.SetPassword(user, ScramAlgorithm.Sha256);
        Assert.Equal(error, Scram($"n,a={actsFor},", static nonce => nonce, user: SaslText.EscapeName(user)));
        Assert.Equal(error, Bearer(user, actsFor));
    }

    [Fact]
    public void Messages_that_Kafka_cannot_read_are_refused_despite_a_valid_credential()
    {
        Assert.Equal(Failed, Bearer("\u00e4nn", "\u00e4nn"));
        Assert.Equal(Failed, Scram("n,,", static nonce => $"{nonce},x=y"));
        Assert.Equal(Failed, Scram("n,,", static nonce => nonce, afterProof: " "));
    }

    /// <summary>CVE-2024-56128. The proof is right for the messages that are sent.</summary>
    [Fact]
    public void A_scram_proof_must_repeat_the_nonce_of_the_server()
    {
        Assert.Equal(0, Scram("n,,", static nonce => nonce));
        Assert.Equal(0, Scram("n,,", static nonce => "mine" + nonce));
        Assert.Equal(Failed, Scram("n,,", static _ => "mine"));
        Assert.Equal(Failed, Scram("n,,", static nonce => nonce[..^1]));
        Assert.Equal(Failed, Scram("n,,", static nonce => "other" + nonce));
    }

    [Fact]
    public void A_removed_user_cannot_finish_a_login()
    {
        node.SetPassword("car=ol,ü", ScramAlgorithm.Sha256);
        using RawConnection before = node.Connect();
        Assert.Equal(0, before.LogIn("SCRAM-SHA-256", node.ClientOf("SCRAM-SHA-256", "car=ol,ü")).ErrorCode);
        using RawConnection during = node.Connect();
        ISaslClient client = node.ClientOf("SCRAM-SHA-256", "car=ol,ü");
        during.Shake("SCRAM-SHA-256");
        byte[] proof = client.Respond(during.Authenticate(client.Begin()).AuthBytes)!;
        before.Ask<AlterUserScramCredentialsResponse>(
            new AlterUserScramCredentialsRequest { Deletions = [new() { Name = "car=ol,ü", Mechanism = 1 }] }, 0);
        SaslNode.WaitFor(() => !node.Node.Broker.Image.ScramCredentials.ContainsKey(new(1, "car=ol,ü")));
        Assert.Equal(Failed, during.Authenticate(proof).ErrorCode);
    }

    /// <summary>CVE-2019-12399, CVE-2026-33558.</summary>
    [Fact]
    public void Secrets_are_not_described()
    {
        using RawConnection connection = node.ConnectAs("alice");
        DescribeConfigsRequest request = new()
        {
            Resources = [new() { ResourceType = 4, ResourceName = "1", ConfigurationKeys = null }],
            IncludeSynonyms = true,
        };
        connection.Send(Wire.Frame(request, 4));
        string response = Encoding.UTF8.GetString(connection.Receive()!);
        Assert.Contains("listener.name.sasl.plain.sasl.jaas.config", response);
        Assert.DoesNotContain("horse", response);
        Assert.DoesNotContain(SaslNode.TokenSecret, response);
    }

    private short Bearer(string user, string actsFor)
    {
        using RawConnection connection = node.Connect();
        connection.Shake("OAUTHBEARER");
        string token = node.Provider.Token(("sub", user));
        return connection.Authenticate($"n,a={actsFor},\u0001auth=Bearer {token}\u0001\u0001").ErrorCode;
    }

    private short Scram(
        string header,
        Func<string, string> nonceOf,
        string? repeated = null,
        string user = "alice",
        string afterProof = "")
    {
        using RawConnection connection = node.Connect();
        connection.Shake("SCRAM-SHA-256");
        SaslAuthenticateResponse first = connection.Authenticate($"{header}n={user},r=mine");
        if (first.ErrorCode != 0)
        {
            return first.ErrorCode;
        }

        string challenge = Encoding.UTF8.GetString(first.AuthBytes);
        string final = $"c={Convert.ToBase64String(Encoding.UTF8.GetBytes(repeated ?? header))},"
            + $"r={nonceOf(SaslText.Attribute(challenge, "r")!)}";
        byte[] proof = ScramAlgorithm.Sha256.Prove(
            ScramAlgorithm.Sha256.SaltPassword(SaslNode.Password, [1, 2, 3], 4096),
            Encoding.UTF8.GetBytes($"n={user},r=mine,{challenge},{final}"));
        return connection.Authenticate($"{final},p={Convert.ToBase64String(proof)}{afterProof}").ErrorCode;
    }
}
