using System.Diagnostics;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>
/// The examples of the client's README, word for word, as a new user would run them one after the other. Where it says
/// <c>"localhost:9092"</c> there is <see cref="Address"/> here.
/// </summary>
internal sealed class ReadmeExamples(BrokerList address, TextWriter output)
{
    private BrokerList Address { get; } = address;

    // The README prints to the console.
    private TextWriter Console { get; } = output;

    public async Task CreateTopicAsync()
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = Address });
        foreach (AdminResult result in await admin.CreateTopicsAsync([new NewTopic("orders") { Partitions = 6 }]))
        {
            result.ThrowIfFailed();
        }
    }

    public async Task ProduceAsync()
    {
        await using KafkaProducer<string, string> producer = new(new ProducerOptions { BootstrapServers = Address });

        RecordMetadata written = await producer.ProduceAsync("greetings", "world", "hello");
        Console.WriteLine($"{written.Partition} at offset {written.Offset}");
    }

    public async Task ConsumeAsync()
    {
        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = Address,
            GroupId = "readers",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });

        consumer.Subscribe("greetings");
        await foreach (ConsumeResult<string, string> record in consumer.ConsumeAsync())
        {
            Console.WriteLine($"{record.Key}: {record.Value}");
        }
    }

    public async Task ProduceFastAsync()
    {
        await using KafkaProducer<string, Order> producer = new(
            new ProducerOptions
            {
                BootstrapServers = Address,
                Compression = CompressionType.Zstd,
                DeliveryFailed = failure => Console.WriteLine($"lost {failure.RecordCount}: {failure.Error.Message}"),
            },
            values: Serdes.Json(OrderContext.Default.Order));

        // Into the buffer, without waiting for the cluster. When the buffer is full, this waits.
        await producer.EnqueueAsync("orders", "order-1", new Order("tea", 2));

        // The same with a callback for this record.
        await producer.EnqueueAsync(
            new ProducerRecord<string, Order>("orders", "order-2", new Order("milk", 1)),
            report => Console.WriteLine(report.IsDelivered ? "order-2 is there" : report.Error.Message));

        // Deletes a key. A value that happens to be null never does.
        await producer.EnqueueAsync(new Tombstone<string>("orders", "order-1"));
    }

    public static async Task ProduceAllAsync(IKafkaProducer<string, Order> producer, IReadOnlyList<Order> orders)
    {
        await Task.WhenAll(orders.Select(order => producer.ProduceAsync("orders", order.Item, order)));
    }

    public static async Task<string?> UseHeadersAsync(
        IKafkaProducer<string, Order> producer, ConsumeResult<string, Order> record)
    {
        await producer.ProduceAsync(new ProducerRecord<string, Order>("orders", "order-3", new Order("tea", 1))
        {
            Headers = [new RecordHeader("source", "shop")],
        });
        string? source = record.Headers.LastText("source");
        return source;
    }

    public async Task ReadOrdersAsync(CancellationToken cancellation)
    {
        await using KafkaConsumer<string, Order> consumer = new(
            new ConsumerOptions
            {
                BootstrapServers = Address,
                GroupId = "stock",
                AutoOffsetReset = AutoOffsetReset.Earliest,
            },
            values: Serdes.Json(OrderContext.Default.Order));

        consumer.Subscribe("orders");
        await foreach (ConsumeResult<string, Order> record in consumer.ConsumeAsync(cancellation))
        {
            // The compiler warns if a value is used without this question.
            Console.WriteLine(record.IsTombstone ? $"{record.Key} is gone" : $"{record.Key}: {record.Value.Item}");
        }
    }

    public async Task ProcessAsync(CancellationToken cancellation)
    {
        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = Address,
            GroupId = "shouting",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        await using KafkaProducer<string, string> producer = new(new ProducerOptions
        {
            BootstrapServers = Address,
            TransactionalId = "shouting-1",
        });

        consumer.Subscribe("greetings");
        await consumer.ProcessExactlyOnceAsync(
            producer,
            async (records, token) =>
            {
                foreach (ConsumeResult<string, string> record in records)
                {
                    await producer.EnqueueAsync("loud", record.Key, $"{record.Value}!", token);
                }
            },
            cancellation);
    }

    public async Task WorkAsync(CancellationToken cancellation)
    {
        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = Address,
            GroupId = "workers",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });

        consumer.Subscribe("greetings");
        await consumer.ForEachAsync(
            async (record, token) =>
            {
                await Task.Delay(10, token);
                Console.WriteLine($"done: {record.Value}");
            },
            parallelism: 16,
            cancellation);
    }

    public async Task PrintAsync(CancellationToken cancellation)
    {
        await using KafkaShareConsumer<string, string> consumer = new(new ShareConsumerOptions
        {
            BootstrapServers = Address,
            GroupId = "printers",
        });

        consumer.Subscribe("jobs");
        await foreach (SharedRecord<string, string> job in consumer.ConsumeAsync(cancellation))
        {
            Console.WriteLine($"attempt {job.DeliveryCount}: {job.Record.Value}");
        }
    }

    public async Task TraceAsync(KafkaConsumer<string, Order> consumer, CancellationToken cancellation)
    {
        await foreach (ConsumeResult<string, Order> record in consumer.ConsumeAsync(cancellation))
        {
            using Activity? span = KafkaTelemetry.StartProcessing(record);
            Console.WriteLine(record.Key);
        }
    }

    public static ClientOptions Secure()
    {
        ClientOptions common = new()
        {
            BootstrapServers = "kafka.example.com:9093",
            Tls = new TlsOptions(),
            Sasl = SaslCredentials.ScramSha512("alice", "secret"),
        };
        return common;
    }

    public ClientOptions Listen()
    {
        ClientOptions common = new()
        {
            BootstrapServers = Address,
            EventRaised = raised => Console.WriteLine($"{raised.Level}: {raised.Message}"),
        };
        return common;
    }

    public static ProducerOptions Configure()
    {
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:9092,b:9092",
            ["linger.ms"] = "20",
            ["request.required.acks"] = "all",
        };
        ProducerOptions options = ProducerOptions.From(properties) with { ClientId = "billing" };
        return options;
    }
}
