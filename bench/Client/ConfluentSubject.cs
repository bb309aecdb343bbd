using Confluent.Kafka;

namespace Barnabas.ClientBench;

/// <summary>Confluent.Kafka with the same options, by its fastest calls.</summary>
internal sealed class ConfluentSubject(string broker, string topic, string codec) : ISubject
{
    private IProducer<Null, byte[]>? _producer;
    private IConsumer<Ignore, byte[]>? _consumer;
    private List<TopicPartitionOffset> _beginning = [];

    public async Task WarmUpAsync(string measurement, byte[] value)
    {
        if (measurement == "consume")
        {
            using IAdminClient admin =
                new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker }).Build();
            int partitions = admin.GetMetadata(topic, TimeSpan.FromSeconds(10)).Topics[0].Partitions.Count;
            _beginning = [.. Enumerable.Range(0, partitions).Select(partition =>
                new TopicPartitionOffset(topic, partition, Offset.Beginning))];
            _consumer = new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig
            {
                BootstrapServers = broker,
                GroupId = "bench",
                EnableAutoCommit = false,
            }).Build();
            for (int round = 0; round < ISubject.WarmUpRounds; round++)
            {
                Rewind();
                await ConsumeAsync(50_000);
            }

            Rewind();
            return;
        }

        _producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig
        {
            BootstrapServers = broker,
            EnableIdempotence = true,
            CompressionType = Enum.Parse<CompressionType>(codec, ignoreCase: true),
            LingerMs = measurement == "latency" ? 0 : 5,
            BatchSize = 65536,
        }).Build();
        for (int round = 0; round < ISubject.WarmUpRounds; round++)
        {
            await ProduceAsync(value, 50_000);
        }
    }

    public Task ProduceAsync(byte[] value, int count)
    {
        Message<Null, byte[]> message = new() { Value = value };
        for (int i = 0; i < count; i++)
        {
            while (true)
            {
                try
                {
                    _producer!.Produce(topic, message);
                    break;
                }
                catch (ProduceException<Null, byte[]> error) when (error.Error.Code == ErrorCode.Local_QueueFull)
                {
                    _producer!.Poll(TimeSpan.FromMilliseconds(1));
                }
            }
        }

        _producer!.Flush(TimeSpan.FromMinutes(2));
        return Task.CompletedTask;
    }

    public async ValueTask ProduceOneAsync(byte[] value) =>
        await _producer!.ProduceAsync(topic, new Message<Null, byte[]> { Value = value });

    public Task ConsumeAsync(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _ = _consumer!.Consume(TimeSpan.FromSeconds(10)) ?? throw new TimeoutException("No record came.");
        }

        return Task.CompletedTask;
    }

    public void Rewind() => _consumer!.Assign(_beginning);

    public async Task RestAsync()
    {
        _producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig
        {
            BootstrapServers = broker,
            EnableIdempotence = true,
        }).Build();
        await ProduceOneAsync(new byte[100]);
        _consumer = new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig
        {
            BootstrapServers = broker,
            GroupId = "bench",
        }).Build();
        _consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        await ConsumeAsync(1);
    }

    public ValueTask DisposeAsync()
    {
        _producer?.Dispose();
        _consumer?.Dispose();
        return default;
    }
}
