using System.Net;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.WebConsole;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary>The console of a node. Until its first request it only records the history for the charts.</summary>
internal sealed class NodeConsole
{
    private const string RequestMetrics = "kafka.network:type=RequestMetrics,name=";
    private const string TopicMetrics = "kafka.server:type=BrokerTopicMetrics,name=";

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeConfiguration _configuration;
    private readonly ConsoleAccess _access;
    private readonly Node _node;
    private readonly MetricRegistry _metrics;
    private readonly ILogger _log;
    private readonly Lazy<ConsoleApplication> _application;
    private readonly ConsoleTrust _trust;
    private readonly TrafficHistory _history = new();

    /// <summary>Read once the node is ready: its listeners require more than the file says.</summary>
    private readonly Lazy<bool> _isTooWeak;

    private ITimer? _recorder;

    private NodeConsole(
        NodeConfiguration configuration, ConsoleAccess access, Node node, MetricRegistry metrics, ILogger log)
    {
        (_configuration, _access, _node, _metrics, _log) = (configuration, access, node, metrics, log);
        _application = new(Build);
        _trust = new(() => node.TlsOf(access.Listener!)!, why => ConsoleLog.Untrusted(log, why, access.Listener!));
        _isTooWeak = new(() => access.Listener is not null
            && ConsoleAccess.Of(configuration, name => node.TlsOf(name)?.ClientAuth)?.Listener != access.Listener);
    }

    /// <summary>The node serves a schema registry. Set before the first request.</summary>
    public bool ServesRegistry { get; set; }

    private Uri? NamedRegistry =>
        ConsoleKeys.SchemaRegistry.In(_configuration.Values) is { Length: > 0 } url ? new(url) : null;

    /// <summary>Null until the listener is open.</summary>
    public Uri? Address { get; private set; }

    /// <summary>Null if the node serves no console.</summary>
    public static NodeConsole? For(
        NodeConfiguration configuration, Node node, MetricRegistry metrics, ILoggerFactory loggers) =>
        ConsoleAccess.Of(configuration) is { } access
            ? new NodeConsole(configuration, access, node, metrics, loggers.CreateLogger(ConsoleLog.Category))
            : null;

    public Task HandleAsync(HttpContext context)
    {
        if (_node.State != NodeState.Ready || !_isTooWeak.Value)
        {
            return _application.Value.HandleAsync(context);
        }

        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(
            "The console is closed, because a dynamic ssl.client.auth asks the clients for certificates. Move that "
                + "value to the configuration file, and restart the node.\n",
            context.RequestAborted);
    }

    public void Announce(Uri address)
    {
        Address = address;
        _recorder ??= TimeProvider.System.CreateTimer(_ => Record(), null, TimeSpan.Zero, TrafficHistory.Interval);
        ConsoleLog.Served(_log, address);
        if (_access is { Listener: not null, Mechanisms: [] } && !address.IsLoopback)
        {
            ConsoleLog.Open(_log, address);
        }
    }

    /// <summary>Ends the sessions, and cancels a running plan while its throttles can still be removed.</summary>
    public void Close()
    {
        _recorder?.Dispose();
        if (_application.IsValueCreated)
        {
            Task.WaitAny([_application.Value.DisposeAsync().AsTask()], CloseTimeout);
        }
    }

    private ConsoleApplication Build() => new(new ConsoleOptions
    {
        Cluster = Cluster,
        Mechanisms = _access.Mechanisms,
        TokenLifetimeMax = _access.TokenLifetimeMax,
        LoginRefusal = _access.Refusal,
        AllowedHosts =
        [
            .. ConsoleKeys.AllowedHosts.In(_configuration.Values),
            .. _configuration.AdvertisedListeners.Select(static listener => listener.Host ?? Dns.GetHostName()),
            _configuration.MetricsListener!.Value.Host,
        ],
        TrustedProxies =
        [
            .. ConsoleKeys.TrustedProxies.In(_configuration.Values)
                .Select(static proxy => ConsoleKeys.ParseProxy(proxy)!.Value),
        ],
        IsBanned = _node.IsBanned,
        IsRestrictedByHost = _node.IsRestrictedByHost,
        IsLocalOnly = _access.IsLocalOnly,
        AllowsPlainHttp = ConsoleKeys.AllowPlainHttp.In(_configuration.Values),
        SchemaRegistry = NamedRegistry ?? (ServesRegistry ? OwnRegistryHandler.Address : null),
        OwnRegistry = NamedRegistry is null && ServesRegistry ? new OwnRegistryHandler(_node) : null,
        Version = BuildFacts.Version,
        NodeId = _configuration.NodeId < 0 ? null : _configuration.NodeId,
        RequestTimes = RequestTimes,
        History = _history,
    }.LoggingTo(_log));

    private ClientOptions? Cluster()
    {
        string prefix = $"{_access.Listener}://";
        if (_node.State != NodeState.Ready || _isTooWeak.Value
            || _node.Endpoints.FirstOrDefault(endpoint => endpoint.StartsWith(prefix, StringComparison.Ordinal))
                is not { } bound)
        {
            return null;
        }

        ListenerEndpoint advertised =
            _configuration.AdvertisedListeners.First(endpoint => endpoint.Name == _access.Listener);
        int port = advertised.Port > 0 ? advertised.Port : IPEndPoint.Parse(bound[prefix.Length..]).Port;
        return new ClientOptions
        {
            BootstrapServers = [new BrokerAddress(advertised.Host ?? Dns.GetHostName(), port)],
            Codecs = SystemCodecs.Create(),
            Tls = _node.TlsOf(advertised.Name) is null ? null : _trust.Options,
        };
    }

    private void Record()
    {
        _history.Add(new(
            DateTimeOffset.UtcNow,
            Total("MessagesInPerSec"),
            Total("BytesInPerSec"),
            RequestTimes("Produce"),
            RequestTimes("Fetch")));

        // The first sample is that of all topics.
        double Total(string name) =>
            _metrics.Metrics.FirstOrDefault(metric => metric.Name.Bean == TopicMetrics + name)?.Samples.First().Value
            ?? 0;
    }

    // The total time of a fetch is mostly its wait for new records.
    private HistogramSnapshot? RequestTimes(string request)
    {
        (string time, string label) = request == "Fetch" ? ("LocalTimeMs", "FetchConsumer") : ("TotalTimeMs", request);
        return _metrics.Metrics.FirstOrDefault(metric => metric.Name.Bean == RequestMetrics + time)?.Samples
            .FirstOrDefault(sample => sample.Labels.Contains(KeyValuePair.Create("request", label))).Distribution;
    }
}
