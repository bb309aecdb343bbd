using System.Text;
using Barnabas.Client;
using Barnabas.Client.Testing;

namespace Barnabas.WebConsole.Tests;

/// <summary>One node without authentication and its console, shared by tests that use topics of their own.</summary>
[CollectionDefinition(nameof(OpenNode))]
public sealed class OpenNode : IAsyncLifetime, ICollectionFixture<OpenNode>
{
    public EmbeddedCluster Cluster { get; private set; } = null!;

    internal Served Console { get; private set; } = null!;

    internal Browser Browser { get; private set; } = null!;

    public ProducerOptions Producer => new() { BootstrapServers = Cluster.BootstrapServers };

    public async Task InitializeAsync()
    {
        // Tests write records with timestamps of 1970, which retention would delete at any moment.
        Dictionary<string, string> properties = new() { ["log.retention.ms"] = "-1" };
        Cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1, Properties = properties });
        Console = new Served(Served.OptionsFor(Cluster));
        Browser = await Console.OpenAsync();
    }

    public static ProducerRecord Record(string topic, int number) =>
        new(topic) { Key = Encoding.UTF8.GetBytes($"k{number}"), Value = Encoding.UTF8.GetBytes($"v{number}") };

    public async Task ProduceAsync(IEnumerable<ProducerRecord> records, ProducerOptions? options = null)
    {
        await using KafkaProducer producer = new(options ?? Producer);
        await Task.WhenAll([.. records.Select(record => producer.ProduceAsync(record))]);
    }

    public async Task DisposeAsync()
    {
        Browser.Dispose();
        await Cluster.DisposeAsync();
        await Console.DisposeAsync();
    }
}
