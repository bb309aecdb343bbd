using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class LongTopicNameTests
{
    [Fact]
    public async Task A_name_that_does_not_fit_into_a_request_is_refused_and_the_client_goes_on()
    {
        string name = new('x', 40_000);
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        await using KafkaProducer producer = new(new ProducerOptions { BootstrapServers = broker.Address });
        await using KafkaConsumer consumer =
            new(new ConsumerOptions { BootstrapServers = broker.Address, GroupId = "g" });
        KafkaException[] errors =
        [
            await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync(new ProducerRecord(name))),
            Assert.Throws<KafkaException>(() => consumer.Assign([new TopicPartition(name, 0)])),
            Assert.Throws<KafkaException>(() => consumer.Subscribe(name)),
        ];
        Assert.All(errors, static error => Assert.Equal(ErrorCode.InvalidTopicException, error.ErrorCode));
        Assert.Single((await producer.TopicAsync("t")).Partitions);
        Assert.Single((await consumer.TopicAsync("t")).Partitions);
    }
}
