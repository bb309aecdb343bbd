using Confluent.Kafka;

namespace Barnabas.Client.Testing.Tests;

public sealed class KafkaFixtureTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public async Task Each_test_has_its_own_topic_with_groups_and_transactions(string value)
    {
        string topic = await kafka.CreateTopicAsync();
        TimeSpan timeout = TimeSpan.FromSeconds(60);
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = kafka.BootstrapServers, TransactionalId = topic }).Build();
        producer.InitTransactions(timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync(topic, new Message<string, string> { Value = value });
        producer.CommitTransaction(timeout);

        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = topic,
            AutoOffsetReset = Confluent.Kafka.AutoOffsetReset.Earliest,
        }).Build();
        consumer.Subscribe(topic);
        Assert.Equal(value, consumer.Consume(timeout).Message.Value);
        consumer.Close();
    }
}
