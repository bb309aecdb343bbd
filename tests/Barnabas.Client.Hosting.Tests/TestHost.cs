using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Barnabas.Client.Hosting.Tests;

/// <summary>A host whose log is kept, and whose consumers call a function of the test.</summary>
internal sealed class TestHost : ILoggerProvider, ILogger
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly IHost _host;

    public TestHost(TimeSpan shutdownTimeout, Action<HostApplicationBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(this);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = shutdownTimeout);
        builder.Services.AddHealthChecks().AddKafkaConsumers();
        configure(builder);
        _host = builder.Build();
    }

    public delegate Task Handle(ConsumeResult<int, int> record, CancellationToken cancellation);

    public IServiceProvider Services => _host.Services;

    public string Lines => string.Join('\n', _lines);

    public static async Task<TestHost> ConsumeAsync(ConsumerOptions options, TimeSpan shutdownTimeout, Handle handle)
    {
        TestHost host = new(shutdownTimeout, builder => builder.Services
            .AddSingleton(handle).AddKafkaConsumer<int, int, Handler>(["t"], options));
        await host.StartAsync();
        return host;
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource limit = new(Patience);
        while (!await condition())
        {
            await Task.Delay(20, limit.Token);
        }
    }

    public Task LoggedAsync(string text) =>
        UntilAsync(() => Task.FromResult(Lines.Contains(text, StringComparison.Ordinal)));

    public Task StartAsync() => _host.StartAsync();

    /// <summary>Stops and disposes, as <c>RunAsync</c> does.</summary>
    public async Task StopAsync()
    {
        await _host.StopAsync();
        await CloseAsync();
    }

    public Task CloseAsync() => ((IAsyncDisposable)_host).DisposeAsync().AsTask();

    public async Task<HealthReportEntry> HealthAsync() =>
        (await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Single().Value;

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines.Enqueue($"{logLevel}: {formatter(state, exception)}");

    void IDisposable.Dispose()
    {
    }

    internal sealed class Handler(Handle handle) : IRecordHandler<int, int>
    {
        public ValueTask HandleAsync(ConsumeResult<int, int> record, CancellationToken cancellation) =>
            new(handle(record, cancellation));
    }
}
