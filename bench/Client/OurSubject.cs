using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.ClientBench;

/// <summary>Barnabas.Client as its README recommends it for speed.</summary>
internal sealed class OurSubject(string broker, string topic, string codec) : ISubject
{
    private KafkaProducer? _producer;
    private KafkaConsumer? _consumer;

    public async Task WarmUpAsync(string measurement, byte[] value)
    {
        if (measurement == "consume")
        {
            _consumer = new KafkaConsumer(
                new ConsumerOptions { BootstrapServers = broker, ReuseRecordMemory = true });
            TopicInfo info = await _consumer.TopicAsync(topic);
            _consumer.Assign(info.Partitions.Select(partition => new TopicPartition(topic, partition.Index)));
            for (int round = 0; round < ISubject.WarmUpRounds; round++)
            {
                Rewind();
                await ReadAsync(50_000);
            }

            Rewind();
            return;
        }

        _producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = broker,
            Compression = Enum.Parse<CompressionType>(codec, ignoreCase: true),
            Linger = TimeSpan.FromMilliseconds(measurement == "latency" ? 0 : 5),
            BatchBytes = 65536,
            DeliveryFailed = static failure => throw failure.Error,
        });
        for (int round = 0; round < ISubject.WarmUpRounds; round++)
        {
            await ProduceAsync(value, 50_000);
        }
    }

    public async Task ProduceAsync(byte[] value, int count)
    {
        for (int i = 0; i < count; i++)
        {
            if (!_producer!.TryEnqueue(topic, default, value))
            {
                await _producer.EnqueueAsync(new ProducerRecord(topic) { Value = value });
            }
        }

        await _producer!.FlushAsync();
    }

    public async ValueTask ProduceOneAsync(byte[] value) =>
        await _producer!.ProduceAsync(new ProducerRecord(topic) { Value = value });

    public Task ConsumeAsync(int count) => ReadAsync(count);

    public async Task RestAsync()
    {
        _producer = new KafkaProducer(new ProducerOptions { BootstrapServers = broker });
        await ProduceOneAsync(new byte[100]);
        _consumer = new KafkaConsumer(new ConsumerOptions { BootstrapServers = broker });
        _consumer.Assign([new TopicPartition(topic, 0)]);
        _consumer.Seek(new TopicPartition(topic, 0), Offset.Zero);
        await ReadAsync(1);
    }

    public async ValueTask DisposeAsync()
    {
        await (_producer?.DisposeAsync() ?? default);
        await (_consumer?.DisposeAsync() ?? default);
    }

    public void Rewind()
    {
        foreach (TopicPartition partition in _consumer!.Assignment)
        {
            _consumer.Seek(partition, Offset.Zero);
        }
    }

    private async Task ReadAsync(int count)
    {
        while (count > 0)
        {
            count -= (await _consumer!.PollAsync(TimeSpan.FromSeconds(10))).Count;
        }
    }
}
