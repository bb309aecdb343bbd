using System.Net;
using System.Net.Sockets;
using Barnabas.Client.SchemaRegistry;
using Barnabas.Client.Testing.SchemaRegistry;

namespace Barnabas.Client.Testing.Tests;

public sealed class SchemaRegistryTests
{
    private static readonly Schema Text = new(SchemaType.Avro, "\"string\"");
    private static readonly Schema Number = new(SchemaType.Avro, "\"int\"");

    [Fact]
    public async Task Schemas_outlive_a_killed_node_which_returns_at_the_same_url()
    {
        await using EmbeddedCluster kafka =
            await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions().WithSchemaRegistry());
        using SchemaRegistryClient registry = new(kafka.GetSchemaRegistryUrl());
        Assert.Equal(1, await registry.RegisterAsync("a-value", Text));

        await kafka.Nodes[0].KillAsync();
        await kafka.WaitUntilInSyncAsync();
        Assert.Equal(2, await registry.RegisterAsync("b-value", Number));

        await kafka.Nodes[0].StartAsync();
        using SchemaRegistryClient first = new(kafka.GetSchemaRegistryUrl().Split(',')[0]);
        Assert.Equal(["a-value", "b-value"], await first.ListSubjectsAsync());
        Assert.Empty(kafka.Problems);
    }

    [Fact]
    public async Task A_deserializer_finds_references_in_the_context_of_their_schema()
    {
        await using EmbeddedCluster kafka =
            await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions { Nodes = 1 }.WithSchemaRegistry());
        using SchemaRegistryClient registry = new(kafka.GetSchemaRegistryUrl());
        await registry.RegisterAsync("e", new(SchemaType.Avro, """{"type":"enum","name":"E","symbols":["Other"]}"""));
        await registry.RegisterAsync(":.c:e", new(SchemaType.Avro, """{"type":"enum","name":"E","symbols":["Own"]}"""));
        Schema record = new(SchemaType.Avro, """{"type":"record","name":"R","fields":[{"name":"e","type":"E"}]}""")
        {
            References = [new("E", "e", 1)],
        };
        Assert.Equal(2, await registry.RegisterAsync(":.c:t-value", record));

        object read = SchemaSerdes.Avro(registry).Deserialize([0, 0, 0, 0, 2, 0], new("t", IsKey: false, []))["e"];
        Assert.Equal("Own", ((Avro.Generic.GenericEnum)read).Value);
        Assert.Equal(record.References, (await registry.GetVersionAsync(":.c:t-value")).Schema.References);
    }

    [Fact]
    public async Task A_disconnected_node_does_not_even_serve_a_known_id()
    {
        await using EmbeddedCluster kafka =
            await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions { Nodes = 1 }.WithSchemaRegistry());
        using SchemaRegistryClient registry = new(kafka.GetSchemaRegistryUrl());
        await registry.RegisterAsync("a-value", Text);
        using HttpClient http = new(kafka.CreateSchemaRegistryHandler());

        kafka.Nodes[0].Disconnect();
        Task<string> lookup = http.GetStringAsync($"{kafka.GetSchemaRegistryUrl()}/schemas/ids/1");
        await Assert.ThrowsAsync<TimeoutException>(() => lookup.WaitAsync(TimeSpan.FromSeconds(1)));
        kafka.Nodes[0].Reconnect();
        Assert.Contains("string", await lookup);
    }

    [Fact]
    public async Task A_secure_cluster_requires_its_password_over_TLS()
    {
        await using EmbeddedCluster kafka = await EmbeddedCluster.StartAsync(
            new EmbeddedClusterOptions { Nodes = 1, IsSecure = true }.WithSchemaRegistry());
        SchemaRegistryOptions options = new() { Urls = [new(kafka.GetSchemaRegistryUrl())], RetriesMax = 0 };
        Assert.Equal("https", options.Urls[0].Scheme);
        using SchemaRegistryClient admin = new(options, kafka.CreateSchemaRegistryHandler());
        Assert.Equal(1, await admin.RegisterAsync("a-value", Text));

        string[] login = kafka.GetSchemaRegistryProperties()["schema.registry.basic.auth.user.info"].Split(':');
        using SchemaRegistryClient known = With(login[1]), stranger = With("wrong");
        Assert.Equal(["a-value"], await known.ListSubjectsAsync());
        SchemaRegistryException refusal = await Assert.ThrowsAsync<SchemaRegistryException>(() => stranger.GetAsync(1));
        Assert.Equal(HttpStatusCode.Unauthorized, refusal.Status);

        SchemaRegistryClient With(string password) => new(
            options with { Authorization = SchemaRegistryOptions.Basic(login[0], password) },
            kafka.CreateSchemaRegistryHandler());
    }

    [Theory]
    [InlineData("confluent.value.schema.validation", null)]
    [InlineData("barnabas.value.schema.body.validation", null)]
    [InlineData("barnabas.value.schema.body.validation", "writer")]
    public async Task Validated_records_keep_their_order(string key, string? transactionalId)
    {
        await using EmbeddedCluster kafka =
            await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions { Nodes = 1 }.WithSchemaRegistry());
        await kafka.CreateTopicAsync(new NewTopic("t") { Configs = new Dictionary<string, string> { [key] = "true" } });
        using SchemaRegistryClient registry = new(kafka.GetSchemaRegistryUrl());
        for (int id = 1; id <= 20; id++)
        {
            await registry.RegisterAsync("t-value", new(SchemaType.Avro, $$"""{"type":"int","n":{{id}}}"""));
        }

        ProducerOptions options = new() { BootstrapServers = kafka.BootstrapServers, BatchBytes = 100 };
        await using KafkaProducer producer = new(options with { TransactionalId = transactionalId });
        if (transactionalId is not null)
        {
            await producer.InitTransactionsAsync();
            producer.BeginTransaction();
        }

        // Batches with a new id wait for the registry, while those behind them have known ones.
        var sent = await Task.WhenAll(Enumerable.Range(0, 400).Select(async index =>
            await producer.ProduceAsync(Record(index % 20 == 0 ? 1 + (index / 20) : 1))));
        Assert.Equal(Enumerable.Range(0, 400), sent.Select(static record => (int)record.Offset.Value));

        KafkaException refusal =
            await Assert.ThrowsAnyAsync<KafkaException>(async () => await producer.ProduceAsync(Record(21)));
        Assert.Contains("schema 21, which is not registered under the subject t-value", refusal.Message);
        Assert.Empty(kafka.Problems);

        static ProducerRecord Record(int id) => new("t") { Value = new byte[] { 0, 0, 0, 0, (byte)id, 2 } };
    }

    [Fact]
    public async Task Mistakes_are_named()
    {
        EmbeddedClusterOptions one = new() { Nodes = 1 };
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;
        await AssertRefusedAsync(one.WithSchemaRegistry([port]), "The schema registry did not start");
        await AssertRefusedAsync(one.WithSchemaRegistry([port, port]), "1 different ports are needed");
        await AssertRefusedAsync(one.WithSchemaRegistry([port]) with { Ports = [port] }, "for both");
        Dictionary<string, string> listener = new() { ["barnabas.schema.registry.listener"] = $"127.0.0.1:{port}" };
        await AssertRefusedAsync(one with { Properties = listener }, "WithSchemaRegistry");

        await using EmbeddedCluster plain = await EmbeddedCluster.StartAsync(one);
        Assert.Contains(
            "WithSchemaRegistry", Assert.Throws<InvalidOperationException>(plain.GetSchemaRegistryUrl).Message);

        static async Task AssertRefusedAsync(EmbeddedClusterOptions options, string cause) => Assert.Contains(
            cause, (await Assert.ThrowsAnyAsync<SystemException>(() => EmbeddedCluster.StartAsync(options))).Message);
    }
}
