using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>What stands in the place of librdkafka's statistics.</summary>
public sealed class ClientMetricsTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly MeterListener _listener = new();
    private readonly ConcurrentQueue<(string Name, double Value, Dictionary<string, object?> Tags)> _measured = [];

    public ClientMetricsTests()
    {
        _listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Meter.Name == KafkaTelemetry.Name)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, value, tags));
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Add(instrument, value, tags));
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task A_consumer_tells_its_lag_its_rebalances_and_how_long_calls_take()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        string group = $"{Guid.NewGuid():N}";
        await using (KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers }))
        {
            await Task.WhenAll(Enumerable.Range(0, 10).Select(
                async value => await producer.ProduceAsync("measured", default, value)));
        }

        await using (KafkaConsumer<Null, int> consumer = new(new ConsumerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            PollRecordsMax = 4,
        }))
        {
            consumer.Subscribe("measured");
            using CancellationTokenSource limit = new(Patience);
            while ((await consumer.PollAsync(Patience, limit.Token)).Count == 0)
            {
            }

            await consumer.CommitAsync(limit.Token);
            _listener.RecordObservableInstruments();
            (_, double lag, Dictionary<string, object?> tags) = Assert.Single(Of("kafka.consumer.lag", group));
            Assert.Equal(6, lag);
            Assert.Equal(("measured", "0"), (
                tags["messaging.destination.name"], tags["messaging.destination.partition.id"]));
        }

        Assert.Equal(1, Of("kafka.consumer.rebalances", group).Sum(static entry => entry.Value));
        Assert.Equal(
            ["commit", "poll"],
            Of("messaging.client.operation.duration", group)
                .Select(static entry => (string)entry.Tags["messaging.operation.name"]!).Distinct().Order());
        // A closed consumer has no lag.
        _measured.Clear();
        _listener.RecordObservableInstruments();
        Assert.Empty(Of("kafka.consumer.lag", group));
    }

    [Fact]
    public async Task The_lag_counts_from_the_stored_offset_if_the_application_stores_offsets()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        string group = $"{Guid.NewGuid():N}";
        await using (KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers }))
        {
            await Task.WhenAll(Enumerable.Range(0, 10).Select(
                async value => await producer.ProduceAsync("stored", default, value)));
        }

        await using KafkaConsumer<Null, int> consumer = new(new ConsumerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        });
        consumer.Subscribe("stored");
        using CancellationTokenSource limit = new(Patience);
        for (int polled = 0; polled < 10;)
        {
            polled += (await consumer.PollAsync(Patience, limit.Token)).Count;
        }

        Assert.Equal(10, Lag());
        consumer.StoreOffset(new TopicPartition("stored", 0), new Offset(4));
        Assert.Equal(6, Lag());

        double Lag()
        {
            _measured.Clear();
            _listener.RecordObservableInstruments();
            return Assert.Single(Of("kafka.consumer.lag", group)).Value;
        }
    }

    [Fact]
    public async Task A_producer_tells_what_its_buffer_contains()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        string client = $"{Guid.NewGuid():N}";
        broker.On<ProduceRequest>(ScriptedBroker.Accept);
        await using KafkaProducer<Null, byte[]> producer = new(new ProducerOptions
        {
            BootstrapServers = broker.Address,
            ClientId = client,
            EnableIdempotence = false,
            Linger = TimeSpan.FromMinutes(1),
            BufferBytesMax = 40_000,
        });
        await producer.EnqueueAsync("t", default, new byte[10]);
        await producer.EnqueueAsync("t", default, new byte[10]);
        Assert.Equal((16384, 40_000, 2, 0), Buffer());
        await producer.FlushAsync();
        Assert.Equal((0, 40_000, 0, 0), Buffer());

        (double Usage, double Limit, double Records, double Blocked) Buffer()
        {
            _measured.Clear();
            _listener.RecordObservableInstruments();
            return (
                Value("kafka.producer.buffer.usage"),
                Value("kafka.producer.buffer.limit"),
                Value("kafka.producer.buffer.records"),
                Value("kafka.producer.blocked.records"));
        }

        double Value(string name) => Assert.Single(Of(name, client)).Value;
    }

    [Fact]
    public async Task A_closed_producer_does_not_end_the_metrics_of_others()
    {
        string client = $"{Guid.NewGuid():N}";
        ConcurrentQueue<string> published = [];
        ConcurrentQueue<string> completed = [];
        using MeterListener listener = new()
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Name == KafkaTelemetry.Name && instrument.IsObservable)
                {
                    published.Enqueue(instrument.Name);
                    self.EnableMeasurementEvents(instrument);
                }
            },
            MeasurementsCompleted = (instrument, _) => completed.Enqueue(instrument.Name),
        };
        listener.Start();
        ProducerOptions options = new()
        {
            BootstrapServers = ClosedPort.Address,
            ClientId = client,
            BufferBytesMax = 40_000,
        };
        await using KafkaProducer<Null, byte[]> remaining = new(options);
        await using (KafkaProducer<Null, byte[]> closed = new(options))
        {
            Assert.Equal(80_000, Limit());
        }

        Assert.Equal(40_000, Limit());
        Assert.Empty(completed);
        Assert.Equal(published.Distinct().Order(), published.Order());
        Assert.Contains("kafka.producer.buffer.limit", published);

        double Limit()
        {
            _measured.Clear();
            _listener.RecordObservableInstruments();
            return Assert.Single(Of("kafka.producer.buffer.limit", client)).Value;
        }
    }

    [Fact]
    public async Task Requests_tell_how_long_they_take_and_how_long_quotas_hold_the_client_up()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        broker.On<MetadataRequest>(_ =>
        {
            MetadataResponse metadata = broker.Metadata();
            metadata.ThrottleTimeMs = 250;
            return metadata;
        });
        await using KafkaConsumer consumer = new(new ConsumerOptions { BootstrapServers = broker.Address });
        await consumer.TopicAsync("t");
        using CancellationTokenSource limit = new(Patience);
        int port = int.Parse(broker.Address.Split(':')[1], System.Globalization.CultureInfo.InvariantCulture);
        while (Of("kafka.client.throttle.duration", port).Count == 0)
        {
            // The response completes the call before it is counted.
            await Task.Delay(10, limit.Token);
        }

        Assert.All(Of("kafka.client.throttle.duration", port), static entry =>
            Assert.Equal((0.25, "Metadata"), (entry.Value, entry.Tags["kafka.api"])));
        Assert.Contains(Of("kafka.client.request.duration", port), static entry =>
            (string)entry.Tags["kafka.api"]! == "ApiVersions");
    }

    private List<(string Name, double Value, Dictionary<string, object?> Tags)> Of(string name, object tag) =>
        [.. _measured.Where(entry => entry.Name == name && entry.Tags.ContainsValue(tag))];

    private void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        _measured.Enqueue((instrument.Name, value, new Dictionary<string, object?>(tags.ToArray())));
}
