using System.Buffers.Text;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Protocol.Tests;
using Barnabas.Security;
using Barnabas.Simulation.Tests;
using Xunit.Abstractions;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Damaged logins and JAAS text, from seeds. <c>BARNABAS_FUZZ_SECONDS</c> gives each test a time budget instead of its
/// few hundred cases, and <c>BARNABAS_SIMULATION_FIRST</c> repeats a seed.
/// </summary>
public sealed class SaslFuzzTests(SaslNode node, ITestOutputHelper output) : IClassFixture<SaslNode>
{
    private static readonly string[] Pieces =
    [
        ",", "=", "=2C", "=3D", "\0", "\u0001", "n,,", "a=", "n=", "r=", ",p=", "c=biws", ",tokenauth=true",
        ".", "auth=", "Bearer ", "\"", "'", "\\", "\\u", ";", "{", "}", "[", "]", ":", "${", "/*", "//", "\n",
        "null", "1e999", "-", "\\ud800",
    ];

    [Fact]
    public void Damaged_messages_never_throw_or_log_in_as_somebody_else()
    {
        TokenIssuer issuer = new(ConfigValues.Defaults);
        ScramAccounts accounts = new(() => node.Node.Broker.Image, issuer, TimeProvider.System, new SystemEntropy());
        SigningKeys keys = new("keys", () => node.Provider.KeySet, TimeProvider.System, static _ => { });
        JwtValidator validator = new(
            new JwtRules(TestProvider.Issuer, [TestProvider.Audience], TimeSpan.Zero, "sub", "a.b"),
            keys,
            TimeProvider.System);
        PlainUsers users = new([JaasParser.ParseProperty($"M required user_alice='{SaslNode.Password}';")], "");
        ISaslClient scram = node.ClientOf("SCRAM-SHA-256");
        byte[] proof = scram.Respond(Scram().Evaluate(scram.Begin()).Reply)!;
        (Func<ISaslServer> Server, byte[][] Messages)[] exchanges =
        [
            (() => users, [node.ClientOf("PLAIN").Begin()]),
            (Scram, [scram.Begin(), proof]),
            (() => new OAuthBearerServer(validator), [node.ClientOf("OAUTHBEARER").Begin(), [1]]),
        ];
        Run(2000, random =>
        {
            (Func<ISaslServer> begin, byte[][] messages) = exchanges[random.Next(exchanges.Length)];
            ISaslServer server = begin();
            int damaged = random.Next(messages.Length);
            for (int at = 0; at < messages.Length; at++)
            {
                SaslOutcome outcome = server.Evaluate(at == damaged ? Mutate(messages[at], random) : messages[at]);
                Assert.Equal("alice", outcome.Principal?.Name ?? "alice");
                if (outcome.Principal is not null || outcome.Reply is null)
                {
                    break;
                }
            }
        });

        // With a valid signature, any header and claims get past the first check.
        string[] parts = node.Provider.Unsigned("ES256", ("a", new { b = (string[])["g"] }), ("nbf", 1)).Split('.');
        Run(500, random =>
        {
            int damaged = random.Next(2);
            SaslOutcome outcome = validator.Validate(node.Provider.Sign(string.Join('.', parts.Select((part, at) =>
                at != damaged ? part : Base64Url.EncodeToString(Mutate(Base64Url.DecodeFromChars(part), random))))));
            Assert.True(outcome.Principal is null != outcome.Failure is null);
        });

        // A group that is not UTF-8, which only shows when it is read.
        byte[] claims = Base64Url.DecodeFromChars(parts[1]);
        claims[claims.AsSpan().IndexOf("\"g\""u8) + 1] = 0xFF;
        string signed = node.Provider.Sign($"{parts[0]}.{Base64Url.EncodeToString(claims)}");
        Assert.NotNull(validator.Validate(signed).Failure);

        ScramServer Scram() => new(ScramAlgorithm.Sha256, accounts, "server");
    }

    [Fact]
    public void Damaged_frames_without_the_password_get_no_request_served()
    {
        string[] mechanisms = ["PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"];
        byte[][] firsts = [.. mechanisms.Select(name => node.ClientOf(name, password: "guess").Begin())];
        CreateTopicsRequest create = new();
        create.Topics.Add(new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 });
        long logins = node.Node.Broker.ConnectionCounters.Logins.Succeeded.Value;
        Run(300, random =>
        {
            int chosen = random.Next(mechanisms.Length);
            short version = (short)random.Next(2);
            byte[][] frames =
            [
                Wire.Frame(new ApiVersionsRequest { ClientSoftwareName = "a", ClientSoftwareVersion = "1" }, 3),
                Wire.Frame(new SaslHandshakeRequest { Mechanism = mechanisms[chosen] }, version),
                version == 0
                    ? Wire.WithLength(firsts[chosen])
                    : Wire.Frame(new SaslAuthenticateRequest { AuthBytes = firsts[chosen] }, (short)random.Next(3)),
                Wire.Frame(create, 7),
            ];
            int at = random.Next(frames.Length);
            frames[at] = random.Next(4) switch
            {
                0 => frames[random.Next(frames.Length)],
                1 => Mutate(frames[at], random),
                _ => Wire.WithLength(Mutate(frames[at][sizeof(int)..], random)),
            };
            SendAndDrain([.. frames.SelectMany(static frame => frame)]);
        });
        Assert.Equal(logins, node.Node.Broker.ConnectionCounters.Logins.Succeeded.Value);
        Assert.DoesNotContain(node.Node.Events.Changes, static change => change.Contains("opic"));
        Assert.Empty(node.Node.Faults);
        node.ConnectAs("alice").Dispose();
    }

    [Fact]
    public void Damaged_jaas_text_is_read_or_refused_without_quoting_it()
    {
        const string Entry = """a.Module required /* c */ user="hunter2 \" \101" path='${p}/x' n=5;""";
        byte[][] texts =
            [Encoding.UTF8.GetBytes(Entry), Encoding.UTF8.GetBytes($"// c\nA {{ {Entry} {Entry} }};B{{}};")];
        Run(3000, random =>
        {
            int kind = random.Next(2);
            string text = Encoding.UTF8.GetString(Mutate(texts[kind], random));
            _ = JaasParser.FindOptions(text);
            try
            {
                JaasEntry[] entries = kind == 0
                    ? [JaasParser.ParseProperty(text)]
                    : [.. JaasParser.ParseFile(text, static name => name == "p" ? "" : null).SelectMany(s => s.Value)];
                Assert.All(entries, static entry =>
                    Assert.Equal(entry.Options, JaasParser.ParseProperty(entry.ToProperty()).Options));
            }
            catch (JaasException error)
            {
                Assert.DoesNotContain("hunter", error.Message);
            }
        });
    }

    private static byte[] Mutate(byte[] bytes, Random random)
    {
        for (int count = random.Next(1, 4); count > 0 && bytes.Length > 0; count--)
        {
            int at = random.Next(bytes.Length);
            int end = Math.Min(bytes.Length, at + random.Next(4));
            bytes = random.Next(2) == 0
                ? Damage.Apply(bytes, random)
                : [.. bytes[..at], .. Encoding.UTF8.GetBytes(Pieces[random.Next(Pieces.Length)]), .. bytes[end..]];
        }

        return bytes;
    }

    private void SendAndDrain(byte[] bytes)
    {
        using RawConnection connection = node.Connect();
        try
        {
            connection.Send(bytes);
            connection.Socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The node has closed the connection already.
            return;
        }

        int responses = 0;
        while (connection.Receive() is not null)
        {
            Assert.True(++responses <= 4);
        }
    }

    private void Run(int cases, Action<Random> one)
    {
        double? budget = Environment.GetEnvironmentVariable("BARNABAS_FUZZ_SECONDS") is [_, ..] text
            ? double.Parse(text, CultureInfo.InvariantCulture)
            : null;
        long began = Stopwatch.GetTimestamp();
        long done = 0;
        for (; budget is null ? done < cases : Stopwatch.GetElapsedTime(began).TotalSeconds < budget; done++)
        {
            long seed = CommitSeeds.First + done;
            if (Record.Exception(() => one(new Random((int)(seed % int.MaxValue)))) is { } failure)
            {
                Assert.Fail($"seed {seed}: {failure}");
            }
        }

        output.WriteLine($"{done} cases from seed {CommitSeeds.First}");
    }
}
