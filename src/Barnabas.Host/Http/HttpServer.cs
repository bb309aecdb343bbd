using System.Net;
using Barnabas.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>Kestrel on one address, with one handler and tight limits.</summary>
public sealed class HttpServer : IDisposable
{
    /// <summary>There are few scrapers; more connections are a mistake or an attack.</summary>
    private const int ConnectionsMax = 64;

    /// <summary>A browser opens six, and must not crowd out the scrapers.</summary>
    private const int BrowserConnectionsMax = 512;

    private const int ApplicationConnectionsMax = 4096;

    private const int RequestHeaderBytesMax = 8 * 1024;

    /// <summary>Browsers send the cookies of all programs on a host, and the console has long URLs.</summary>
    private const int BrowserHeaderBytesMax = 32 * 1024;

    private readonly WebApplication _web;

    private HttpServer(WebApplication web)
    {
        _web = web;
    }

    /// <summary>Where the server listens, with the port that was chosen if 0 was requested.</summary>
    public Uri Address => new(_web.Urls.First());

    /// <summary>
    /// Listens; throws <see cref="IOException"/>, <see cref="System.Net.Sockets.SocketException"/> or
    /// <see cref="NetworkException"/> if it cannot.
    /// </summary>
    /// <param name="answer">A request can have a body only if this raises its limit.</param>
    public static HttpServer Start(
        HostAndPort endpoint,
        ILoggerFactory loggers,
        RequestDelegate answer,
        bool servesBrowsers,
        TlsHandshakeCallbackOptions? tls = null) => servesBrowsers
        ? Start(endpoint, loggers, answer, BrowserConnectionsMax, BrowserHeaderBytesMax, tls)
        : Start(endpoint, loggers, answer, ConnectionsMax, RequestHeaderBytesMax, tls);

    /// <summary>Like <c>Start</c>, for an API to which every application keeps a connection.</summary>
    /// <param name="tls">The present certificates, or null while there are none. Null for plain HTTP.</param>
    public static HttpServer StartForApplications(
        HostAndPort endpoint, ILoggerFactory loggers, RequestDelegate answer, Func<TlsParameters?>? tls) => Start(
        endpoint,
        loggers,
        answer,
        ApplicationConnectionsMax,
        BrowserHeaderBytesMax,
        tls is null ? null : new HttpTls(tls).Options);

    private static HttpServer Start(
        HostAndPort endpoint,
        ILoggerFactory loggers,
        RequestDelegate answer,
        int connectionsMax,
        int headerBytesMax,
        TlsHandshakeCallbackOptions? tls)
    {
        IPAddress address = Resolve(endpoint.Host);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IHostLifetime, NodeLifetime>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = connectionsMax;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Limits.MaxRequestLineSize = kestrel.Limits.MaxRequestHeadersTotalSize = headerBytesMax;
            kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(5);
            kestrel.Listen(address, endpoint.Port, listener =>
            {
                if (tls is not null)
                {
                    listener.UseHttps(tls);
                }
            });
        });
        WebApplication web = builder.Build();
        web.Run(answer);
        // Blocking once at start is fine: the main thread has nothing else to do.
        web.StartAsync().GetAwaiter().GetResult();
        return new HttpServer(web);
    }

    /// <summary>True if a server on this host can be reached only from this machine.</summary>
    public static bool IsLoopback(string host) => IPAddress.TryParse(host, out IPAddress? address)
        ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    public void Dispose()
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(1));
        try
        {
            _web.StopAsync(timeout.Token).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // Do not wait for a scraper that keeps its connection open.
        }

        ((IDisposable)_web).Dispose();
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
