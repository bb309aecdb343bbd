using System.Buffers;
using System.Text;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class HeaderTests
{
    /// <summary>As in Java and in Confluent.Kafka, for example with the id of a schema.</summary>
    [Fact]
    public async Task Serializers_add_headers_to_the_record_that_they_write()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<string, string> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers }, new Labelling(), new Labelling());
        await producer.ProduceAsync(new ProducerRecord<string, string>("t", "k", "v")
        {
            Headers = [new RecordHeader("own", "1")],
        });
        await producer.EnqueueAsync("t", "k", "v");
        await producer.ProduceAsync(new Tombstone<string>("t", "k"));

        await using KafkaConsumer<string, string> consumer = new(
            new ConsumerOptions { BootstrapServers = kafka.BootstrapServers });
        TopicPartition partition = new("t", 0);
        consumer.Assign([partition]);
        consumer.SeekToBeginning(partition);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        List<string> read = [];
        while (read.Count < 3)
        {
            foreach (ConsumeResult<string, string> record in await consumer.PollAsync(
                TimeSpan.FromSeconds(1), limit.Token))
            {
                read.Add(string.Join(' ', record.Headers.Select(
                    header => $"{header.Key}={record.Headers.LastText(header.Key)}")));
            }
        }

        Assert.Equal(["own=1 key=1 value=2", "key=0 value=1", "key=0"], read);
    }

    [Fact]
    public void The_last_header_of_a_key_counts()
    {
        RecordHeader[] headers = [new("a", "1"), new("a", "ü"), new("b", null), new("c", [7])];
        Assert.Equal("ü", headers.LastText("a"));
        Assert.Equal([7], headers.LastValue("c")!.Value.ToArray());
        Assert.Equal((null, null), (headers.LastText("b"), headers.LastValue("absent")));
    }

    /// <summary>Adds a header that says how many there were.</summary>
    private sealed class Labelling : ISerializer<string>
    {
        public void Serialize(string value, IBufferWriter<byte> destination, in SerializationContext context)
        {
            context.AddedHeaders!.Add(new RecordHeader(context.IsKey ? "key" : "value", $"{context.Headers.Count}"));
            Encoding.UTF8.GetBytes(value, destination);
        }
    }
}
