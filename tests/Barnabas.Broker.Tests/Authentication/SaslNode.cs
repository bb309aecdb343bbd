using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>
/// A node with a plain-text listener, a SASL listener, and one named BRIEF with short limits. The users alice and bob
/// have the password <see cref="Password"/> for PLAIN and SCRAM.
/// </summary>
public sealed class SaslNode : IDisposable
{
    public const string Password = "correct horse,=battery";
    public const string TokenSecret = "the secret of all tokens";
    public const int FailureDelayMs = 20;

    private const string Reserved = "barnabas.sasl.reserved.users";
    private const string Users = "org.apache.kafka.common.security.plain.PlainLoginModule required "
        + $"user_alice=\"{Password}\" user_bob=\"{Password}\" user_node=\"node-secret\";";

    private readonly string _keys = Path.GetTempFileName();

    public SaslNode()
    {
        File.WriteAllText(_keys, Provider.KeySet);
        Node = TestNode.Start($"""
            listeners=PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,BRIEF://127.0.0.1:0,CONTROLLER://127.0.0.1:0
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,\
              SASL:SASL_PLAINTEXT,BRIEF:SASL_PLAINTEXT
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
            listener.name.sasl.plain.sasl.jaas.config={Users}
            listener.name.brief.plain.sasl.jaas.config={Users}
            listener.name.brief.plain.connections.max.reauth.ms=200
            listener.name.brief.scram-sha-256.connections.max.reauth.ms=3600000
            listener.name.brief.oauthbearer.connections.max.reauth.ms=3600000
            listener.name.brief.barnabas.sasl.login.timeout.ms=3000
            sasl.oauthbearer.jwks.endpoint.url=file:{_keys}
            sasl.oauthbearer.expected.issuer={TestProvider.Issuer}
            sasl.oauthbearer.expected.audience={TestProvider.Audience}
            connection.failed.authentication.delay.ms={FailureDelayMs}
            {Reserved}={new SecureSetup("").NodeProperties.ToDictionary()[Reserved]}
            delegation.token.secret.key={TokenSecret}
            delegation.token.expiry.check.interval.ms=100
            """);
        foreach (ScramAlgorithm algorithm in (ScramAlgorithm[])[ScramAlgorithm.Sha256, ScramAlgorithm.Sha512])
        {
            SetPassword("alice", algorithm);
            SetPassword("bob", algorithm);
        }
    }

    internal TestNode Node { get; }

    internal TestProvider Provider { get; } = new();

    internal static void WaitFor(Func<bool> condition) =>
        Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromSeconds(30)));

    internal RawConnection Connect(string listener = "SASL") =>
        RawConnection.To(Node.Broker.Endpoints.Single(open => open.Listener == listener).Address.Port);

    internal RawConnection ConnectAs(string user)
    {
        RawConnection connection = Connect();
        Assert.Equal(0, connection.LogIn("PLAIN", new PlainClient(user, Password)).ErrorCode);
        return connection;
    }

    internal ISaslClient ClientOf(string mechanism, string user = "alice", string password = Password) =>
        mechanism switch
        {
            "PLAIN" => new PlainClient(user, password),
            "OAUTHBEARER" => new OAuthBearerClient(
                Provider.Token(("sub", user), ("aud", password == Password ? TestProvider.Audience : "other")),
                new Dictionary<string, string> { ["trace"] = "1" }),
            _ => new ScramClient(ScramAlgorithm.Find(mechanism)!, user, password, "nonce", isToken: false),
        };

    internal void SetPassword(string user, ScramAlgorithm algorithm)
    {
        AlterUserScramCredentialsRequest request = new();
        request.Upsertions.Add(new()
        {
            Name = user,
            Mechanism = algorithm.Code,
            Iterations = 4096,
            Salt = [1, 2, 3],
            SaltedPassword = algorithm.SaltPassword(Password, [1, 2, 3], 4096),
        });
        using RawConnection connection = Node.Connect();
        Assert.Equal(0, connection.Ask<AlterUserScramCredentialsResponse>(request, 0).Results[0].ErrorCode);
        WaitFor(() => Node.Broker.Image.ScramCredentials.ContainsKey(new ScramCredentialKey(algorithm.Code, user)));
    }

    public void Dispose()
    {
        Node.Dispose();
        Provider.Dispose();
        File.Delete(_keys);
        Assert.Empty(Node.Faults);
    }
}
