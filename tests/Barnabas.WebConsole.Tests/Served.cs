using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Configuration;
using Barnabas.Host;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace Barnabas.WebConsole.Tests;

/// <summary>A console on a free port of loopback. A request that fails because of a bug fails the test.</summary>
internal sealed class Served : IAsyncDisposable
{
    private readonly ConcurrentQueue<Exception> _bugs = new();
    private readonly HttpServer _server;

    public Served(ConsoleOptions options, Action<HttpContext>? before = null)
    {
        Application = new(options with { Audit = Log.Enqueue, Failed = (_, failure) => _bugs.Enqueue(failure) });
        _server = HttpServer.Start(new HostAndPort("127.0.0.1", 0), NullLoggerFactory.Instance, Answer, true);

        Task Answer(HttpContext context)
        {
            before?.Invoke(context);
            return Application.HandleAsync(context);
        }
    }

    public ConsoleApplication Application { get; }

    public ConcurrentQueue<string> Log { get; } = new();

    public Uri Address => _server.Address;

    public static ConsoleOptions OptionsFor(EmbeddedCluster cluster) =>
        new() { Cluster = () => ClientOptions.From(cluster.ClientProperties) with { Sasl = null } };

    public async Task<Browser> OpenAsync()
    {
        Browser browser = new(Address);
        browser.Token = (string)(await browser.GetAsync("session"))["csrfToken"]!;
        return browser;
    }

    public async ValueTask DisposeAsync()
    {
        await Application.DisposeAsync();
        _server.Dispose();
        Assert.True(_bugs.IsEmpty, string.Join('\n', _bugs));
    }
}
