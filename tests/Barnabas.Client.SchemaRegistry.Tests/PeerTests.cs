using Barnabas.Client.Tests;

namespace Barnabas.Client.SchemaRegistry.Tests;

[Trait("Category", "Peer")]
public sealed class PeerTests(PeerBroker broker) : IClassFixture<PeerBroker>
{
    private string Address => broker.Address;

    [PeerFact]
    public async Task Records_keep_their_order_while_the_registry_is_asked_for_the_first()
    {
        using RegistryServer server = new();
        string registryUrl = server.Url;
        // The guide's example.
        using SchemaRegistryClient registry = new(registryUrl);
        await using KafkaProducer<string, Reading> producer = new(
            new ProducerOptions { BootstrapServers = Address },
            values: SchemaSerdes.Avro<Reading>(registry));
        List<Task> sending = [];
        for (int i = 0; i < 200; i++)
        {
            sending.Add(producer.EnqueueAsync("readings", "roof", new Reading { Sensor = "roof", Value = i }).AsTask());
        }

        await Task.WhenAll(sending);
        await producer.FlushAsync();

        // A consumer of its own knows no schema yet.
        await using KafkaConsumer<string, Reading> consumer = new(
            new ConsumerOptions
            {
                BootstrapServers = Address,
                GroupId = "r",
                AutoOffsetReset = AutoOffsetReset.Earliest,
            },
            values: SchemaSerdes.Avro<Reading>(registry));
        consumer.Subscribe("readings");
        List<double> values = [];
        await foreach (ConsumeResult<string, Reading> record in consumer.ConsumeAsync())
        {
            values.Add(record.Value!.Value);
            if (values.Count == 200)
            {
                break;
            }
        }

        Assert.Equal(Enumerable.Range(0, 200).Select(static i => (double)i), values);
    }
}
