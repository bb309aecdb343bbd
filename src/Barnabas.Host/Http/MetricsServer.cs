using System.Net;
using Barnabas.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>
/// An HTTP server with three endpoints: <c>/metrics</c> for Prometheus, <c>/health</c> (the process is alive) and
/// <c>/ready</c> (clients are served). The web framework is only loaded if a listener is configured.
/// </summary>
internal sealed class MetricsServer : IDisposable
{
    /// <summary>There are few scrapers; more connections are a mistake or an attack.</summary>
    private const int ConnectionsMax = 64;

    private const int RequestHeaderBytesMax = 8 * 1024;

    private readonly WebApplication _web;

    private MetricsServer(WebApplication web)
    {
        _web = web;
    }

    /// <summary>Where the server listens, with the port that was chosen if 0 was asked for.</summary>
    internal Uri Address => new(_web.Urls.First());

    /// <summary>
    /// Listens; throws <see cref="IOException"/>, <see cref="System.Net.Sockets.SocketException"/> or
    /// <see cref="NetworkException"/> if it cannot.
    /// </summary>
    public static MetricsServer Start(
        HostAndPort endpoint, MetricRegistry registry, INode node, ILoggerFactory loggers, bool usesTls = false)
    {
        IPAddress address = Resolve(endpoint.Host);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IHostLifetime, NodeLifetime>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = ConnectionsMax;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Limits.MaxRequestHeadersTotalSize = RequestHeaderBytesMax;
            kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(5);
            kestrel.Listen(address, endpoint.Port, listener =>
            {
                if (usesTls)
                {
                    listener.UseHttps(new MetricsTls(node).Options);
                }
            });
        });
        WebApplication web = builder.Build();
        web.Run(context => Answer(context, registry, node));
        // Blocking once at start is fine: the main thread has nothing else to do.
        web.StartAsync().GetAwaiter().GetResult();
        return new MetricsServer(web);
    }

    public void Dispose()
    {
        using CancellationTokenSource patience = new(TimeSpan.FromSeconds(1));
        try
        {
            _web.StopAsync(patience.Token).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // Do not wait for a scraper that keeps its connection open.
        }

        ((IDisposable)_web).Dispose();
    }

    private static Task Answer(HttpContext context, MetricRegistry registry, INode node)
    {
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            return Task.CompletedTask;
        }

        switch (context.Request.Path.Value)
        {
            case "/metrics":
                return Write(
                    context,
                    StatusCodes.Status200OK,
                    PrometheusText.ContentType,
                    PrometheusText.Write(registry.Metrics));
            case "/health":
                return Write(context, StatusCodes.Status200OK, "text/plain", "ok\n");
            case "/ready" when node.State == NodeState.Ready:
                return Write(context, StatusCodes.Status200OK, "text/plain", $"ready\n{QuorumLine(node)}");
            case "/ready":
                return Write(
                    context,
                    StatusCodes.Status503ServiceUnavailable,
                    "text/plain",
                    $"{node.State}\n{QuorumLine(node)}");
            default:
                return Write(context, StatusCodes.Status404NotFound, "text/plain", "try /metrics, /health or /ready\n");
        }
    }

    // A node without controllers stays ready: taking all brokers out of service would stop the clients too.
    private static string QuorumLine(INode node) =>
        (node.QuorumLack is { } lack ? $"no controller is active: {lack}\n" : "")
        + string.Concat(node.Problems.Select(static problem => $"{ControlCharacters.Escape(problem)}\n"));

    private static Task Write(HttpContext context, int status, string contentType, string body)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = contentType;
        return HttpMethods.IsHead(context.Request.Method) ? Task.CompletedTask : context.Response.WriteAsync(body);
    }

    /// <summary>
    /// Replaces the framework's default, which would stop the server at the first signal, while the node is still
    /// shutting down.
    /// </summary>
    private sealed class NodeLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private static IPAddress Resolve(string host)
    {
        if (IPAddress.TryParse(host, out IPAddress? address))
        {
            return address;
        }

        try
        {
            return Dns.GetHostAddresses(host)[0];
        }
        catch (Exception exception) when (exception is System.Net.Sockets.SocketException or IndexOutOfRangeException)
        {
            throw new NetworkException($"'{host}' has no address ({exception.Message})");
        }
    }
}
