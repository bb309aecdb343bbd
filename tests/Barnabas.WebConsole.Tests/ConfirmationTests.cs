using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Protocol;

namespace Barnabas.WebConsole.Tests;

/// <summary>Which brokers can confirm a login, and what they say about it.</summary>
public sealed class ConfirmationTests
{
    private static readonly BrokerAddress[] Brokers = [new("a", 1), new("b", 1), new("c", 1)];

    private readonly SetTime _time = new();

    /// <param name="brokers">For each: Current, Stale or Unknown if it accepts; refuses; or is down.</param>
    [Theory]
    [InlineData("Current refuses refuses", "Accepted")]
    [InlineData("Stale refuses refuses", "Refused")]
    [InlineData("Stale down Current", "Accepted")]
    [InlineData("Unknown refuses refuses", "Refused")]
    [InlineData("Unknown down down", "Unknown")]
    [InlineData("Unknown down Unknown", "Accepted")]
    [InlineData("Unknown", "Accepted")]
    public async Task One_broker_that_may_be_cut_off_confirms_no_password(string brokers, string expected)
    {
        string[] answers = brokers.Split(' ');
        BrokerAddress[] known = Brokers[..answers.Length];
        ClientOptions options = new()
        {
            BootstrapServers = [new BrokerAddress("alias-of-a", 1)],
            Sasl = SaslCredentials.ScramSha256("ann", "a"),
        };
        CredentialCheck check = new(options, known, _time, (address, _, _) => Task.FromResult(Login(address)));
        Assert.Equal(expected, $"{await check.StatusAsync(CredentialCheck.ValidFor)}");

        BrokerLogin Login(BrokerAddress address) => answers[Math.Max(0, Array.IndexOf(known, address))] switch
        {
            "refuses" => new(CredentialStatus.Refused),
            "down" => new(CredentialStatus.Unknown),
            var name => new(CredentialStatus.Accepted)
            {
                Brokers = known,
                Freshness = Enum.Parse<MetadataFreshness>(name),
            },
        };
    }

    [Fact]
    public async Task A_broker_knows_when_it_is_cut_off()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 2 });
        ClientOptions options = ClientOptions.From(cluster.ClientProperties);
        await UntilAsync(MetadataFreshness.Current);
        cluster.Nodes[0].CutOffFrom(cluster.Nodes);
        await UntilAsync(MetadataFreshness.Stale);

        async Task UntilAsync(MetadataFreshness expected)
        {
            using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(90));
            foreach (BrokerAddress broker in options.BootstrapServers)
            {
                while ((await BrokerLogin.TryAsync(broker, options, timeout.Token)).Freshness != expected)
                {
                    await Task.Delay(100, timeout.Token);
                }
            }
        }
    }

    [Fact]
    public async Task The_session_of_a_token_has_the_name_of_its_principal_and_ends_with_it()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        ECPoint point = key.ExportParameters(includePrivateParameters: false).Q;
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $$"""
            {"keys":[{"kty":"EC","crv":"P-256","kid":"k",
              "x":"{{Base64Url.EncodeToString(point.X)}}","y":"{{Base64Url.EncodeToString(point.Y)}}"}]}
            """);
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new()
        {
            Nodes = 1,
            IsSecure = true,
            Properties = new Dictionary<string, string>
            {
                ["listener.name.sasl_ssl.sasl.enabled.mechanisms"] = "PLAIN,OAUTHBEARER",
                ["sasl.oauthbearer.jwks.endpoint.url"] = $"file:{file}",
                ["sasl.oauthbearer.expected.issuer"] = "i",
                ["sasl.oauthbearer.expected.audience"] = "a",
                ["sasl.oauthbearer.sub.claim.name"] = "client",
            },
        });
        _time.Now = DateTimeOffset.UtcNow;
        long now = _time.Now.ToUnixTimeSeconds();
        string signed = Encode("""{"alg":"ES256","kid":"k"}""") + "."
            + Encode($$"""{"iss":"i","aud":"a","client":"bob","sub":"admin","iat":{{now}},"exp":{{now + 600}}}""");
        byte[] signature = key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256);

        await using Served console =
            new(Served.OptionsFor(cluster) with { Mechanisms = ["OAUTHBEARER"], Time = _time });
        using Browser browser = await console.OpenAsync();
        var login = new { token = $"{signed}.{Base64Url.EncodeToString(signature)}" };
        Assert.Equal("bob", (await browser.PostAsync("login", login)).At("user"));

        await using Served strict = new(Served.OptionsFor(cluster) with
        {
            Mechanisms = ["OAUTHBEARER"],
            Time = _time,
            TokenLifetimeMax = TimeSpan.FromSeconds(500),
        });
        using Browser refused = await strict.OpenAsync();
        Assert.StartsWith("401", await refused.ErrorAsync("login", login), StringComparison.Ordinal);

        _time.Now += TimeSpan.FromSeconds(600);
        Assert.Equal("401 unauthenticated", await browser.ErrorAsync("topics"));

        using Browser late = await console.OpenAsync();
        Assert.StartsWith("401", await late.ErrorAsync("login", login), StringComparison.Ordinal);
        File.Delete(file);

        static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
    }
}
