using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Barnabas.Client.Hosting.Tests;

/// <summary>The clients' own timeouts are an hour here, so only the host's deadline can end a wait.</summary>
public sealed class StoppingTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(2);
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly TaskCompletionSource _running = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private EmbeddedBroker _kafka = null!;
    private int _last;

    private ConsumerOptions Options => new()
    {
        BootstrapServers = _kafka.BootstrapServers,
        GroupId = "g",
        AutoOffsetReset = AutoOffsetReset.Earliest,
        AutoCommitInterval = Hour,
        CallTimeout = Hour,
        RequestTimeout = Hour,
    };

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<int, int> producer =
            new(new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, 3).Select(value => producer.ProduceAsync("t", 0, value)));
    }

    public async Task DisposeAsync()
    {
        _release.TrySetResult();
        await _kafka.DisposeAsync();
    }

    [Fact]
    public async Task A_running_handler_finishes_and_is_committed_and_no_other_is_started()
    {
        TestHost host = await TestHost.ConsumeAsync(Options, Hour, HoldSecondAsync);
        await _running.Task.WaitAsync(TestHost.Patience);
        Task stopping = host.StopAsync();
        await Task.Delay(300);
        Assert.False(stopping.IsCompleted);
        _release.SetResult();
        await stopping.WaitAsync(TestHost.Patience);
        Assert.Equal(2, await CommittedAsync());
    }

    [Fact]
    public async Task A_handler_that_takes_too_long_is_cancelled()
    {
        CancellationToken seen = default;
        TestHost host =
            await TestHost.ConsumeAsync(Options, Short, (record, token) => HoldSecondAsync(record, seen = token));
        await _running.Task.WaitAsync(TestHost.Patience);
        await host.StopAsync().WaitAsync(TestHost.Patience);
        Assert.True(seen.IsCancellationRequested);
    }

    [Fact]
    public async Task A_handler_that_ignores_its_token_is_reported()
    {
        TestHost host = await TestHost.ConsumeAsync(Options, Short, (record, _) => HoldSecondAsync(record, default));
        await _running.Task.WaitAsync(TestHost.Patience);
        await host.StopAsync().WaitAsync(TestHost.Patience);
        await host.LoggedAsync("Error: The handler for t-0 at offset 1 did not return before the deadline");
    }

    [Fact]
    public async Task Offsets_that_cannot_be_committed_in_time_are_reported()
    {
        TestHost host = await TestHost.ConsumeAsync(Options, Short, HoldSecondAsync);
        await _running.Task.WaitAsync(TestHost.Patience);
        await _kafka.StopAsync();
        _release.SetResult();
        await host.StopAsync().WaitAsync(TestHost.Patience);
        await host.LoggedAsync("Warning: The last offsets were not committed");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Records_that_cannot_be_delivered_in_time_are_reported(bool isStopped)
    {
        TestHost host = new(Short, builder => builder.Services.AddKafkaProducer<int, int>(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers, DeliveryTimeout = Hour }));
        await host.StartAsync();
        KafkaProducer<int, int> producer = host.Services.GetRequiredService<KafkaProducer<int, int>>();
        await producer.ProduceAsync("t", 0, 0);
        await _kafka.StopAsync();
        await producer.EnqueueAsync("t", 0, 1);
        await (isStopped ? host.StopAsync() : host.CloseAsync()).WaitAsync(TestHost.Patience);
        await host.LoggedAsync("Error: 1 record(s) for t-0 were not delivered");
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_stuck_handler_is_reported_and_its_partition_goes_to_another_member(GroupProtocol protocol)
    {
        ConsumerOptions options = Options with { GroupProtocol = protocol };
        TestHost host = await TestHost.ConsumeAsync(
            options with { PollIntervalMax = TimeSpan.FromSeconds(5) },
            Hour,
            HoldSecondAsync);
        await host.LoggedAsync("Warning: The handler for t-0 at offset 1 has not returned within 5000 ms");
        HealthReportEntry health = await host.HealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("t-0 at offset 1", health.Description, StringComparison.Ordinal);

        await using (KafkaConsumer<int, int> other = new(options))
        {
            using CancellationTokenSource limit = new(TestHost.Patience);
            other.Subscribe("t");
            Assert.Equal(1, (await other.ConsumeAsync(limit.Token).FirstAsync()).Value);
        }

        // When the handler returns, the consumer joins again and goes on.
        _release.SetResult();
        await TestHost.UntilAsync(() => Task.FromResult(Volatile.Read(ref _last) == 2));
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync()).Status);
        await host.StopAsync();
        Assert.Equal(3, await CommittedAsync());
    }

    private async Task HoldSecondAsync(ConsumeResult<int, int> record, CancellationToken cancellation)
    {
        Volatile.Write(ref _last, record.Value);
        if (record.Value == 1)
        {
            _running.TrySetResult();
            await _release.Task.WaitAsync(cancellation);
        }
    }

    private async Task<long> CommittedAsync()
    {
        await using KafkaConsumer<int, int> reader = new(Options);
        return (await reader.CommittedAsync([Partition]))[Partition].Offset.Value;
    }
}
