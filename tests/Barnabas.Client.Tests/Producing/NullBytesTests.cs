using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>Null arrays, which C# converts to empty memory.</summary>
public sealed class NullBytesTests
{
    private static byte[]? Missing => null;

    [Fact]
    public async Task A_null_array_is_a_tombstone()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer producer = new(new ProducerOptions { BootstrapServers = kafka.BootstrapServers });
        byte[] key = [1];
        ReadOnlyMemory<byte>? consumed = null;
        ProducerRecord[] records =
        [
            new("t") { Key = key, Value = Missing },
            new("t") { Key = key, Value = null },
            new("t") { Key = key, Value = new(Missing) },
            new("t") { Key = key, Value = new(consumed) },
            new("t") { Key = key, Value = Array.Empty<byte>() },
            new("t") { Key = Missing, Value = ReadOnlyMemory<byte>.Empty },
        ];
        foreach (ProducerRecord record in records)
        {
            await producer.ProduceAsync(record);
        }

        await using KafkaConsumer consumer = new(new ConsumerOptions { BootstrapServers = kafka.BootstrapServers });
        TopicPartition partition = new("t", 0);
        consumer.Assign([partition]);
        consumer.SeekToBeginning(partition);
        List<int?> lengths = [];
        await foreach (ConsumeResult record in consumer.ConsumeAsync(new CancellationTokenSource(30_000).Token))
        {
            lengths.Add(record.Value?.Length);
            if (lengths.Count == records.Length)
            {
                Assert.Null(record.Key);
                break;
            }
        }

        Assert.Equal([null, null, null, null, 0, 0], lengths);
    }

    [Fact]
    public void A_header_may_have_a_null_array()
    {
        Assert.Null(new RecordHeader("h", Missing).Value);
        Assert.Null(new RecordHeader("h", null).Value);
        Assert.Equal(0, new RecordHeader("h", Array.Empty<byte>()).Value?.Length);
    }
}
