using Barnabas.Client;
using Barnabas.Client.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Barnabas.Streams.Hosting.Tests;

public sealed class StuckApplicationTests : IDisposable
{
    private readonly LogLines _log = new();

    [Fact]
    public async Task It_is_unhealthy_and_stops_with_the_deadline_of_the_host()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        await using KafkaProducer<string, string> producer = new(new ProducerOptions(client));
        await producer.ProduceAsync("lines", "hamlet", "To be or not to be");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromSeconds(2));
        builder.Services.AddHealthChecks().AddKafkaStreams("application");
        builder.Services.AddKafkaStreams(
            new StreamsOptions("application", client)
            {
                CommitInterval = TimeSpan.FromMilliseconds(100),
                Consumer = static consumer => consumer with { PollIntervalMax = TimeSpan.FromSeconds(5) },
            },
            static _ =>
            {
                StreamsBuilder lines = new();
                lines.Stream<string, string>("lines")
                    .ForEachAsync(static async (_, _, token) => await Task.Delay(Timeout.Infinite, token));
                return lines.Build();
            });
        using IHost host = builder.Build();
        await host.StartAsync();
        await UntilLoggedAsync("Processing lines-0 at offset 0 in task 0_0 has not finished within 5000 ms");
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);

        await host.StopAsync();
        await UntilLoggedAsync("The last offsets were not committed");
        await UntilLoggedAsync("application: Stopped");
    }

    public void Dispose() => _log.Dispose();

    private async Task UntilLoggedAsync(string line)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        while (!_log.Contains(line))
        {
            await Task.Delay(50, limit.Token);
        }
    }
}
