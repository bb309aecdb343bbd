using System.Collections.Concurrent;

namespace Barnabas.Client.Tests;

/// <summary>Settings that were written for Confluent.Kafka get its defaults on request, or else a warning.</summary>
public sealed class ConfluentDefaultsTests
{
    [Fact]
    public void The_preset_has_the_defaults_of_Confluent()
    {
        ConsumerOptions consumer = ConsumerOptions.WithConfluentDefaults("a:1") with { GroupId = "g" };
        Assert.Equal(
            (IsolationLevel.ReadCommitted, false, true, null),
            (consumer.IsolationLevel, consumer.AllowAutoCreateTopics, consumer.EnableAutoCommit,
                consumer.ConnectionIdleMax));
        Assert.Equal(["range", "roundrobin"], consumer.Assignors.Select(static assignor => assignor.Name));
        (consumer with { GroupProtocol = GroupProtocol.Consumer }).Validate();

        ProducerOptions producer = ProducerOptions.WithConfluentDefaults("a:1");
        Assert.Same(Partitioners.Librdkafka, producer.Partitioner);
        Assert.Equal((300, 1L << 30), (producer.DeliveryTimeout.TotalSeconds, producer.BufferBytesMax));
        Assert.Empty(producer.IgnoredProperties.Concat(consumer.IgnoredProperties));
    }

    [Fact]
    public void What_is_given_wins_over_the_preset_in_any_spelling()
    {
        Dictionary<string, string> properties = Properties(
            "a:1",
            "barnabas.defaults=confluent partitioner=murmur2_random message.timeout.ms=9000 group.protocol=consumer "
            + "isolation.level=read_uncommitted");
        ProducerOptions producer = ProducerOptions.From(properties);
        Assert.Equal((null, 9), (producer.Partitioner, producer.DeliveryTimeout.TotalSeconds));
        ConsumerOptions consumer = ConsumerOptions.From(properties);
        Assert.Equal(
            (IsolationLevel.ReadUncommitted, false), (consumer.IsolationLevel, consumer.AllowAutoCreateTopics));
        properties["partition.assignment.strategy"] = "range";
        Assert.Throws<ClientOptionException>(() => ConsumerOptions.From(properties));
    }

    [Theory]
    [InlineData("fetch.wait.max.ms=100", "allow.auto.create.topics isolation.level partitioner")]
    [InlineData("sasl.username=a isolation.level=read_uncommitted", "allow.auto.create.topics partitioner")]
    [InlineData("partitioner=murmur2_random allow.auto.create.topics=true", "isolation.level")]
    [InlineData("fetch.wait.max.ms=100 barnabas.defaults=java", "")]
    [InlineData("fetch.wait.max.ms=100 barnabas.defaults=confluent", "")]
    [InlineData("fetch.max.wait.ms=100 linger.ms=5 auto.offset.reset=earliest", "")]
    public async Task A_warning_names_each_key_that_is_left_to_another_default(string text, string keys)
    {
        await using ScriptedBroker broker = ScriptedBroker.Start();
        ConcurrentQueue<ClientEvent> raised = new();
        Dictionary<string, string> properties = Properties(broker.Address, text);
        ConsumerOptions consumer = ConsumerOptions.From(properties) with { EventRaised = raised.Enqueue };
        ProducerOptions producer = ProducerOptions.From(properties) with { EventRaised = raised.Enqueue };
        await new KafkaConsumer(consumer).DisposeAsync();
        await new KafkaProducer(producer).DisposeAsync();
        // Events arrive in order, so none is missing after these.
        consumer.Raise(ClientEvent.TopicMissing("last"));
        producer.Raise(ClientEvent.TopicMissing("last"));
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        while (raised.Count(static clientEvent => clientEvent.Kind == ClientEventKind.TopicMissing) < 2)
        {
            await Task.Delay(10, limit.Token);
        }

        Assert.Equal(
            keys,
            string.Join(' ', raised
                .Where(static clientEvent =>
                    clientEvent is { Kind: ClientEventKind.DefaultDiffers, Level: ClientEventLevel.Warning })
                .Select(static clientEvent => clientEvent.Message.Split(": ")[1].Split(' ')[0])
                .Order(StringComparer.Ordinal)));
    }

    private static Dictionary<string, string> Properties(string server, string text) =>
        $"bootstrap.servers={server} {text}".Split(' ').Select(static property => property.Split('='))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
}
