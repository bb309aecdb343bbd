using System.Net;
using System.Net.Sockets;
using System.Text;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

public sealed class OAuthBearerTests
{
    [Fact]
    public async Task Extensions_follow_the_token()
    {
        ISaslExchange exchange = SaslCredentials
            .OAuthBearer(
                static _ => new("abc"), new Dictionary<string, string> { ["logicalCluster"] = "lkc-1", ["pool"] = "2" })
            .Begin("host");
        Assert.Equal(
            "n,,|auth=Bearer abc|logicalCluster=lkc-1|pool=2||",
            Encoding.UTF8.GetString(await exchange.BeginAsync(default)).Replace('\u0001', '|'));
    }

    [Theory]
    [InlineData("auth", "x")]
    [InlineData("", "x")]
    [InlineData("a b", "x")]
    [InlineData("a", "")]
    [InlineData("a", "x\u0001auth=Bearer other")]
    public void An_extension_cannot_change_the_message(string name, string value) => Assert.Throws<ArgumentException>(
        () => SaslCredentials.OAuthBearer(static _ => new("abc"), new Dictionary<string, string> { [name] = value }));

    [Theory]
    [InlineData("sasl.oauthbearer.extensions", "logicalCluster=lkc-1, pool=a=b", null)]
    [InlineData("sasl.jaas.config", "Module required extension_logicalCluster=\"lkc-1\";", null)]
    [InlineData("sasl.oauthbearer.extensions", "logicalCluster", "sasl.oauthbearer.extensions")]
    [InlineData("sasl.oauthbearer.extensions", "logical_cluster=a", "sasl.oauthbearer.extensions")]
    public void Extensions_are_properties(string key, string value, string? wrong)
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["security.protocol"] = "SASL_SSL",
            ["sasl.mechanism"] = "OAUTHBEARER",
            ["sasl.oauthbearer.token.endpoint.url"] = "https://localhost",
            ["sasl.oauthbearer.client.id"] = "id",
            ["sasl.oauthbearer.client.secret"] = "secret",
            [key] = value,
        };
        if (wrong is null)
        {
            Assert.Empty(ClientOptions.From(properties).IgnoredProperties);
        }
        else
        {
            Assert.Equal(
                wrong, Assert.Throws<ClientOptionException>(() => ClientOptions.From(properties)).Key);
        }
    }

    [Theory]
    [InlineData("3600", 1)]
    [InlineData("\"3600\"", 1)]
    [InlineData("\"0\"", 2)]
    [InlineData("null", 1)]
    public async Task A_token_is_kept_for_its_lifetime_which_may_be_a_string(string lifetime, int requests)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        string body = $$"""{"access_token":"abc","expires_in":{{lifetime}}}""";
        int requested = 0;
        Task serving = ServeAsync();
        ClientCredentialsToken token = new(new Uri($"http://{server.LocalEndpoint}/"), "id", "secret", null);
        Assert.Equal("abc", await token.GetAsync(default));
        Assert.Equal("abc", await token.GetAsync(default));
        server.Stop();
        await serving;
        Assert.Equal(requests, requested);

        async Task ServeAsync()
        {
            try
            {
                while (true)
                {
                    using TcpClient client = await server.AcceptTcpClientAsync();
                    requested++;
                    using StreamReader reader = new(client.GetStream());
                    char[] request = new char[4096];
                    StringBuilder received = new();
                    while (!received.ToString().EndsWith("grant_type=client_credentials", StringComparison.Ordinal))
                    {
                        received.Append(request, 0, await reader.ReadAsync(request));
                    }

                    await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
                        $"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}"));
                }
            }
            catch (Exception error) when (error is SocketException or InvalidOperationException)
            {
                // The test is over.
            }
        }
    }

    /// <summary>The metadata and the records have connections of their own; each needs a second attempt.</summary>
    [Fact]
    public async Task A_token_that_was_not_available_is_requested_again()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        broker.On<SaslHandshakeRequest>(static _ => new SaslHandshakeResponse());
        broker.On<SaslAuthenticateRequest>(static _ => new SaslAuthenticateResponse());
        broker.On<InitProducerIdRequest>(static _ => new InitProducerIdResponse { ProducerId = 1 });
        broker.On<ProduceRequest>(ScriptedBroker.Accept);
        int requested = 0;
        await using KafkaProducer<Null, string> producer = new(new ProducerOptions
        {
            BootstrapServers = broker.Address,
            BlockMax = TimeSpan.FromSeconds(20),
            DeliveryTimeout = TimeSpan.FromSeconds(40),
            Sasl = SaslCredentials.OAuthBearer(_ => Interlocked.Increment(ref requested) % 2 == 1
                ? throw new HttpRequestException("no route to host")
                : new ValueTask<string>("abc")),
        });
        await producer.ProduceAsync("t", default, "tea");
    }
}
