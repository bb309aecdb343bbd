using System.CommandLine;
using System.Net.Sockets;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.WebConsole;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary><c>barnabas console</c>: serves the web console for any cluster, without a node.</summary>
internal sealed class ConsoleCommand
{
    private readonly ClusterOptions _cluster = new();

    private readonly Option<string> _listen = new("--listen")
    {
        Description = "Where to serve the console. Without --login it must be a loopback address.",
        HelpName = "host:port",
        DefaultValueFactory = _ => "127.0.0.1:9480",
    };

    private readonly Option<string> _login = new("--login")
    {
        Description = "Users log in with their own credentials for these SASL mechanisms, separated by commas: "
            + $"{string.Join(", ", ConsoleOptions.SupportedMechanisms)}. Of --command-config only TLS is then used.",
        HelpName = "mechanisms",
    };

    private readonly Option<bool> _anonymous = new("--allow-anonymous")
    {
        Description = "Serve a cluster without authentication to other machines: whoever reaches the console can "
            + "administer it.",
    };

    private readonly Option<string> _hosts = new("--allowed-hosts")
    {
        Description = "The host names under which browsers may reach the console, separated by commas.",
        HelpName = "names",
    };

    private readonly Option<bool> _plainHttp = new("--allow-plain-http")
    {
        Description = "Accept logins from other machines without TLS, as behind a proxy that adds it.",
    };

    private readonly Option<string> _proxies = new("--trusted-proxies")
    {
        Description = "The addresses or networks of proxies whose headers name the address of a browser, separated by "
            + "commas. A proxy on loopback is always trusted.",
        HelpName = "networks",
    };

    private readonly Option<string> _registry = new("--schema-registry")
    {
        Description = "The schema registry with which records are decoded.",
        HelpName = "url",
    };

    public static Command Create()
    {
        ConsoleCommand own = new();
        Command command = new("console", "Serve the web console for a cluster of Barnabas or Apache Kafka.")
        {
            own._listen, own._login, own._anonymous, own._hosts, own._plainHttp, own._proxies, own._registry,
        };
        own._cluster.AddTo(command);
        command.Runs(own.RunAsync, own._cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        if (!HostAndPort.TryParse(parsed.GetRequiredValue(_listen), out HostAndPort endpoint))
        {
            throw new CommandFailure($"{_listen.Name} must be host:port");
        }

        ConsoleOptions options = OptionsOf(parsed, messages, endpoint);
        bool isJson = _cluster.IsJson(parsed);
        using StreamLoggerFactory loggers = new(
            Console.OpenStandardError(), isJson ? LogFormat.Json : LogFormat.Text, LogLevel.Information, options.Time);
        await using ConsoleApplication console = new(options.LoggingTo(loggers.CreateLogger(ConsoleLog.Category)));
        using HttpServer server = Listen(endpoint, loggers, console);
        Console.WriteLine(isJson ? Messages.Json("console", $"{server.Address}", null) : $"Console: {server.Address}");
        await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCodes.Success;
    }

    private ConsoleOptions OptionsOf(ParseResult parsed, Messages messages, HostAndPort endpoint)
    {
        string[] mechanisms = ListOf(parsed.GetValue(_login)?.ToUpperInvariant());
        if (mechanisms.Except(ConsoleOptions.SupportedMechanisms).FirstOrDefault() is { } unknown)
        {
            throw new CommandFailure(
                $"{_login.Name}: {unknown} is not one of {string.Join(", ", ConsoleOptions.SupportedMechanisms)}");
        }

        ClientProperties properties = _cluster.Properties(parsed, messages);
        if (mechanisms.Length > 0)
        {
            string protocol = properties.Values.GetValueOrDefault("security.protocol", "").Trim();
            properties.Set(
                "security.protocol",
                protocol.EndsWith("SSL", StringComparison.OrdinalIgnoreCase) ? "SSL" : "PLAINTEXT");
        }

        ClientOptions client = properties.Read(ClientOptions.From) with { Codecs = SystemCodecs.Create() };
        bool hasIdentity = client.Sasl is not null || client.Tls?.ClientCertificate is not null;
        bool isLocalOnly = mechanisms.Length == 0 && (hasIdentity || !parsed.GetValue(_anonymous));
        if (isLocalOnly && !HttpServer.IsLoopback(endpoint.Host))
        {
            throw new CommandFailure(hasIdentity
                ? $"Whoever reaches {endpoint} would act with your credentials. Listen on 127.0.0.1, or use --login."
                : $"Whoever reaches {endpoint} could administer the cluster. Listen on 127.0.0.1, or use --login or "
                    + $"{_anonymous.Name}.");
        }

        return new ConsoleOptions
        {
            Cluster = () => client,
            Mechanisms = mechanisms,
            AllowedHosts = [.. ListOf(parsed.GetValue(_hosts)), endpoint.Host],
            TrustedProxies =
            [
                .. ListOf(parsed.GetValue(_proxies)).Select(proxy => ConsoleKeys.ParseProxy(proxy)
                    ?? throw new CommandFailure($"{_proxies.Name}: {proxy} is not an IP address or a network")),
            ],
            IsLocalOnly = isLocalOnly,
            AllowsPlainHttp = parsed.GetValue(_plainHttp),
            SchemaRegistry = parsed.GetValue(_registry) is not { } text ? null
                : Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url
                : throw new CommandFailure($"{_registry.Name} must begin with http:// or https://"),
            Version = BuildFacts.Version,
        };
    }

    private static string[] ListOf(string? text) =>
        text?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static HttpServer Listen(HostAndPort endpoint, ILoggerFactory loggers, ConsoleApplication console)
    {
        try
        {
            return HttpServer.Start(endpoint, loggers, console.HandleAsync, servesBrowsers: true);
        }
        catch (Exception failure) when (failure is IOException or SocketException or NetworkException)
        {
            throw new CommandFailure($"Cannot listen on {endpoint}: {failure.Message}");
        }
    }
}
