using Barnabas.Client;
using Barnabas.Client.Testing;

namespace Barnabas.Streams.Tests;

public sealed class OpenTransactionTests
{
    [Fact]
    public async Task A_task_does_not_wait_for_the_end_of_a_transaction_on_one_of_its_inputs()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "left", "right", "out");
        await using KafkaProducer<string, long> open = new(new ProducerOptions(client)
        {
            TransactionalId = "open",
            TransactionTimeout = TimeSpan.FromMinutes(10),
        });
        await open.InitTransactionsAsync();
        open.BeginTransaction();
        await open.ProduceAsync(new ProducerRecord<string, long>("left", "open", 1));

        StreamsBuilder builder = new();
        builder.Stream<string, long>("left").Merge(builder.Stream<string, long>("right")).To("out");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", client)
        {
            Guarantee = ProcessingGuarantee.ExactlyOnce,
        });
        await topics.WriteAsync("right", [("other", 1L, 1L)]);

        await topics.UntilAsync("out", new Dictionary<string, long> { ["other"] = 1 }, application.Ended);
    }
}
