using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Barnabas.Client.Tests;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Barnabas.Client.Hosting.Tests;

/// <summary>A service as its author would write it, with a producer, a consumer and a health check.</summary>
[Trait("Category", "Peer")]
public sealed class HostingTests(PeerBroker broker) : IClassFixture<PeerBroker>
{
    [PeerFact]
    public async Task A_host_gives_records_to_their_handler_and_traces_them_from_end_to_end()
    {
        ConcurrentQueue<Activity> spans = new();
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name == KafkaTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        long counted = 0;
        using MeterListener meters = new()
        {
            InstrumentPublished = static (instrument, self) =>
            {
                if (instrument.Meter.Name == KafkaTelemetry.Name)
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        meters.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref counted, value));
        meters.Start();

        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Kafka:bootstrap.servers"] = broker.Address,
            ["Kafka:auto.offset.reset"] = "earliest",
            ["Kafka:group.id"] = "hosted",
        });
        IReadOnlyDictionary<string, string> kafka = builder.Configuration.GetSection("Kafka").ToProperties();
        builder.Services.AddSingleton<Inbox>();
        builder.Services.AddKafkaProducer<string, string>(new ProducerOptions(ClientOptions.From(kafka)));
        builder.Services.AddKafkaConsumer<string, string, InboxHandler>(["traced"], ConsumerOptions.From(kafka), 4);
        builder.Services.AddHealthChecks().AddKafka(ClientOptions.From(kafka));
        using IHost host = builder.Build();
        await host.StartAsync();

        KafkaProducer<string, string> producer = host.Services.GetRequiredService<KafkaProducer<string, string>>();
        for (int i = 0; i < 10; i++)
        {
            await producer.ProduceAsync("traced", $"{i % 3}", $"letter {i}");
        }

        Inbox inbox = host.Services.GetRequiredService<Inbox>();
        await TestHost.UntilAsync(() => Task.FromResult(inbox.Letters.Count >= 10));
        Assert.Equal(10, inbox.Letters.Distinct().Count());
        HealthCheckService checks = host.Services.GetRequiredService<HealthCheckService>();
        await TestHost.UntilAsync(async () => (await checks.CheckHealthAsync()).Status == HealthStatus.Healthy);
        await host.StopAsync();

        Activity sent = spans.First(span => span.OperationName == "send traced");
        Assert.Contains(spans, span => span.OperationName == "process traced" && span.ParentId == sent.Id);
        Assert.True(counted >= 20, $"{counted} records were counted");
    }

    [PeerFact(Since = "4.2")]
    public async Task A_record_of_a_queue_that_fails_comes_again_and_the_others_go_on()
    {
        await using (KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.Address }))
        {
            await admin.CreateTopicsAsync([new NewTopic("jobs")]);
            (await admin.AlterConfigsAsync(
                new ConfigResource(ConfigResourceType.Group, "workers"),
                [new ConfigAlteration("share.auto.offset.reset", ConfigOperation.Set, "earliest")])).ThrowIfFailed();
        }

        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Services.AddSingleton<Inbox>();
        builder.Services.AddKafkaShareConsumer<Null, string, ClumsyHandler>(
            ["jobs"], new ShareConsumerOptions { BootstrapServers = broker.Address, GroupId = "workers" }, 2);
        using IHost host = builder.Build();
        await host.StartAsync();
        ProducerOptions options = new() { BootstrapServers = broker.Address };
        await using (KafkaProducer<Null, string> producer = new(options))
        {
            foreach (string job in new[] { "first", "clumsy", "last" })
            {
                await producer.EnqueueAsync("jobs", default, job);
            }
        }

        Inbox inbox = host.Services.GetRequiredService<Inbox>();
        await TestHost.UntilAsync(() => Task.FromResult(inbox.Letters.Count >= 4));
        await host.StopAsync();
        Assert.Equal(["clumsy", "clumsy", "first", "last"], inbox.Letters.Order());
    }

    [Fact]
    public async Task A_cluster_that_is_away_is_unhealthy()
    {
        ServiceCollection services = new();
        services.AddLogging();
        services.AddHealthChecks().AddKafka(new ClientOptions { BootstrapServers = ClosedPort.Address });
        await using ServiceProvider provider = services.BuildServiceProvider();
        HealthReport health = await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
    }

    internal sealed class Inbox
    {
        public ConcurrentQueue<string> Letters { get; } = new();
    }

    /// <summary>Fails at the first attempt with one of them.</summary>
    internal sealed class ClumsyHandler(Inbox inbox) : IRecordHandler<Null, string>
    {
        public ValueTask HandleAsync(ConsumeResult<Null, string> record, CancellationToken cancellation)
        {
            bool isFirst = !inbox.Letters.Contains(record.Value!);
            inbox.Letters.Enqueue(record.Value!);
            return isFirst && record.Value == "clumsy" ? throw new InvalidDataException(record.Value) : default;
        }
    }

    internal sealed class InboxHandler(Inbox inbox) : IRecordHandler<string, string>
    {
        public ValueTask HandleAsync(ConsumeResult<string, string> record, CancellationToken cancellation)
        {
            inbox.Letters.Enqueue(record.Value!);
            return default;
        }
    }
}
