using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas start</c>: runs a node, or a cluster on this machine, without a configuration file. A single node is
/// equivalent to <c>server-start</c> with the configuration that <c>--print-config</c> shows.
/// </summary>
internal static class StartCommand
{
    private const int DefaultPort = 9092;

    /// <summary>
    /// The difference between the metrics port and the port for clients: 9404 by default, the usual port of Kafka's JMX
    /// exporter, and a different one for each further node on the same machine.
    /// </summary>
    private const int MetricsPortDistance = 9404 - DefaultPort;

    public static Command Create()
    {
        Option<string> data = new("--data")
        {
            Description = "The directory of the data; formatted if it is new.",
            DefaultValueFactory = _ => "./barnabas-data",
        };
        Option<int> port = new("--port")
        {
            Description = "The port for clients. The next one belongs to the controller.",
            DefaultValueFactory = _ => DefaultPort,
        };
        Option<string> host = new("--host")
        {
            Description = "The address to listen on, which clients are told too. Use --secure with an address "
                + "in a network that you do not trust.",
            DefaultValueFactory = _ => "localhost",
        };
        Option<int> nodes = NodesOption();
        Option<string> zooKeeper = ZooKeeperOption();
        Option<bool> secure = SecureOption();
        Option<bool> tiered = TieredStart.CreateOption();
        Option<bool> print = new("--print-config") { Description = "Print the configuration and do not start." };
        Option<int?> registry = RegistryPorts.CreateOption();
        NodeOptions options = new();
        Command command = new("start", "Run a node, or a cluster on this machine, without a configuration file.")
        {
            data, port, host, nodes, zooKeeper, secure, tiered, registry, print,
        };
        Limit(port, LocalCluster.PortMax(nodes: 1));
        Limit(nodes, LocalCluster.NodesMax);
        options.AddTo(command);
        command.Validators.Add(result =>
        {
            int count = NumberOf(result.GetResult(nodes)) ?? 1;
            if (count is > 1 and <= LocalCluster.NodesMax || (count == 1 && result.GetResult(zooKeeper) is not null))
            {
                Option[] modes = result.GetResult(zooKeeper) is null ? [secure, tiered] : [zooKeeper];
                RequireClusterOptions(
                    result, count, port, command.Options.Except([data, port, nodes, registry, .. modes]));
            }
        });
        command.SetAction(parsed =>
        {
            (int count, string? connect) = (parsed.GetValue(nodes), parsed.GetValue(zooKeeper));
            string folder = parsed.GetRequiredValue(data);
            SecureStart security = new(folder, parsed.GetValue(secure));
            RegistryPorts registries = new(parsed.GetValue(registry));
            if (!parsed.GetValue(print) && !registries.AreFree(count, parsed.InvocationConfiguration.Error))
            {
                return ExitCodes.Failure;
            }

            string tiering = parsed.GetValue(tiered) ? TieredStart.Properties(folder) : "";
            string Extras(int node) => registries.PropertiesOf(node) + tiering;
            if (count > 1 || connect is not null)
            {
                InvocationConfiguration streams = parsed.InvocationConfiguration;
                return LocalCluster.Run(folder, parsed.GetValue(port), count, connect, security, Extras, streams);
            }

            string text = Properties(folder, parsed.GetRequiredValue(host), parsed.GetValue(port), security.Protocol)
                + security.Properties + Extras(node: 1);
            return parsed.GetValue(print)
                ? Print(parsed, text, options.OverridesOf(parsed))
                : RunNode(parsed, options, text, security);
        });
        return command;
    }

    /// <summary>Refuses what a start would refuse, and prints each key once.</summary>
    private static int Print(ParseResult parsed, string properties, Dictionary<string, string> overrides)
    {
        NodeSetup setup = new(PropertiesFile.Parse(properties), overrides, provided: null);
        if (overrides.Count > 0
            && NodeRun.Accept(setup.Result, "start", parsed.InvocationConfiguration.Error, logsWarnings: false) is null)
        {
            return ExitCodes.Usage;
        }

        IEnumerable<string> lines = properties.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !overrides.ContainsKey(line.Split('=')[0]))
            .Concat(overrides.Select(static entry =>
                $"{Escape(entry.Key, also: " :#!")}="
                + Escape(entry.Value, also: entry.Value.StartsWith(' ') ? " " : "")));
        parsed.InvocationConfiguration.Output.WriteLine(string.Join('\n', lines));
        return ExitCodes.Success;
    }

    private static Option<int> NodesOption() => new("--nodes")
    {
        Description = $"How many nodes, 1 to {LocalCluster.NodesMax}. Several nodes are a cluster on this machine: "
            + "each is a process of its own and uses two ports, the first node --port and the next one.",
        DefaultValueFactory = _ => 1,
    };

    private static Option<bool> SecureOption() => new("--secure")
    {
        Description = "Require TLS and a password, and turn ACLs on. A certificate authority, a certificate, the "
            + "super user admin and client.properties are created in the data directory.",
    };

    private static Option<string> ZooKeeperOption()
    {
        Option<string> option = new("--zookeeper")
        {
            Description = "Run brokers in ZooKeeper mode, on this ensemble. In a checkout, ./run --zookeeper without a "
                + "value also starts ZooKeeper.",
            HelpName = "host:port/chroot",
        };
        option.Validators.Add(static result =>
        {
            try
            {
                ZooKeeperAddress.Parse(result.Tokens is [var token] ? token.Value : "");
            }
            catch (FormatException failure)
            {
                result.AddError($"--zookeeper: {failure.Message}");
            }
        });
        return option;
    }

    private static int RunNode(ParseResult parsed, NodeOptions options, string properties, SecureStart security)
    {
        NodeSetup setup = new(PropertiesFile.Parse(properties), options.OverridesOf(parsed), provided: null);
        if (NodeRun.Accept(setup.Result, "start", parsed.InvocationConfiguration.Error) is not { } configuration)
        {
            return ExitCodes.Usage;
        }

        IEnumerable<string> hosts =
            configuration.AdvertisedListeners.Select(endpoint => endpoint.Host ?? Dns.GetHostName());
        if (!TryFormat(configuration, parsed.InvocationConfiguration)
            || !security.TryPrepare(hosts, parsed.InvocationConfiguration.Error))
        {
            return ExitCodes.Failure;
        }

        if (FreshStart.FindAdvice(configuration) is { } advice)
        {
            parsed.InvocationConfiguration.Error.WriteEscapedLine($"warning: {advice}");
        }

        using StreamLoggerFactory loggers = options.CreateLoggers(parsed);
        return NodeRun.Run(
            configuration,
            loggers,
            setup.Log,
            options.IsForPeople(parsed)
                ? (console, registry) =>
                    PrintWelcome(parsed.InvocationConfiguration.Output, configuration, security, console, registry)
                : null);
    }

    private static void Limit(Option<int> option, int max) => option.Validators.Add(result =>
    {
        if (NumberOf(result) is { } number && (number < 1 || number > max))
        {
            result.AddError($"{option.Name} must be between 1 and {max}.");
        }
    });

    /// <summary>Refuses options that would have no effect on a cluster, and ports that do not exist.</summary>
    private static void RequireClusterOptions(
        CommandResult result, int nodes, Option<int> port, IEnumerable<Option> singleNodeOptions)
    {
        foreach (Option option in singleNodeOptions.Where(option => result.GetResult(option) is { Implicit: false }))
        {
            result.AddError(result.GetResult("--zookeeper") is not null
                && (nodes == 1 || option.Name is "--secure" or "--tiered")
                ? $"{option.Name} cannot be used with --zookeeper; use server-start with a properties file."
                : $"{option.Name} cannot be used with --nodes {nodes}, only with a single node.");
        }

        int portMax = LocalCluster.PortMax(nodes);
        if (NumberOf(result.GetResult(port)) is { } first && first > portMax)
        {
            result.AddError($"{port.Name} must be at most {portMax} with --nodes {nodes}.");
        }
    }

    /// <summary>Null without a value, and for one that is not a number, which is refused because of its type.</summary>
    private static int? NumberOf(OptionResult? result) =>
        result?.Tokens is [var token] && int.TryParse(token.Value, out int number) ? number : null;

    /// <summary>The configuration of a single node, with a replication factor of 1 for internal topics.</summary>
    internal static string Properties(string data, string host, int port, string protocol = "PLAINTEXT")
    {
        string bracketed = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        StringBuilder text = new();
        text.Append(CultureInfo.InvariantCulture, $"""
            process.roles=broker,controller
            node.id=1
            listeners={protocol}://{bracketed}:{port},CONTROLLER://localhost:{port + 1}
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:{port + 1}
            log.dirs={Escape(Path.GetFullPath(data))}
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            group.initial.rebalance.delay.ms=0
            barnabas.metrics.listener=127.0.0.1:{MetricsPort(port)}

            """);
        return text.ToString();
    }

    internal static int MetricsPort(int port) =>
        port + MetricsPortDistance <= ushort.MaxValue ? port + MetricsPortDistance : port - MetricsPortDistance;

    /// <summary>A new directory becomes a cluster of its own with this node as its only voter.</summary>
    private static bool TryFormat(NodeConfiguration configuration, InvocationConfiguration invocation)
    {
        try
        {
            AutomaticFormat.Run(
                configuration,
                Uuid.Random(new SystemEntropy()).ToString(),
                () => StorageCommand.Alone(configuration),
                isForDevelopment: true);
            return true;
        }
        catch (CommandFailure failure)
        {
            invocation.Error.WriteEscapedLine($"error: {failure.Message}");
            return false;
        }
    }

    /// <summary>Escapes characters that have a meaning in a properties file.</summary>
    /// <param name="also">Further characters to escape.</param>
    internal static string Escape(string path, string also = "")
    {
        StringBuilder escaped = new(path.Length);
        foreach (char sign in path)
        {
            _ = sign == '\\' || also.Contains(sign, StringComparison.Ordinal) ? escaped.Append('\\').Append(sign)
                : char.IsBetween(sign, ' ', '~') ? escaped.Append(sign)
                : escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)sign:X4}");
        }

        return escaped.ToString();
    }

    /// <summary>
    /// The command that was used to start this process: <c>barnabas</c> alone works only if it is on the path.
    /// </summary>
    internal static string Called(string program)
    {
        // Without a native binary this is the library. Its executable is beside it, or is the shim of a .NET tool.
        const string Library = ".dll";
        if (program.Split(Path.DirectorySeparatorChar).Contains(".store")
            && program.EndsWith(Library, StringComparison.Ordinal))
        {
            return Path.GetFileNameWithoutExtension(program);
        }

        string called = program.EndsWith(Library, StringComparison.Ordinal) ? program[..^Library.Length] : program;
        return called.Contains(' ', StringComparison.Ordinal) ? $"'{called}'" : called;
    }

    private static void PrintWelcome(
        TextWriter output, NodeConfiguration configuration, SecureStart security, Uri? console, Uri? registry)
    {
        ListenerEndpoint listener = configuration.AdvertisedListeners[0];
        string address = new HostAndPort(listener.Host ?? "localhost", listener.Port).ToString();
        string barnabas = Called(Environment.GetCommandLineArgs()[0]);
        string data = configuration.LogDirectories[0];
        string server = address + security.ToolOptions;
        string pages = console is null ? "" : $"\nConsole: {console}";
        string schemas = registry is null ? "" : $"\nSchema registry: {registry.GetLeftPart(UriPartial.Authority)}";
        output.WriteLine($"""

            Barnabas is ready at {address}. Data: {data}. Ctrl+C ends it.{pages}{security.Explanation}{schemas}

              {barnabas} topics --bootstrap-server {server} --create --topic hello --partitions 3
              {barnabas} console-producer --bootstrap-server {server} --topic hello
              {barnabas} console-consumer --bootstrap-server {server} --topic hello --from-beginning
              kcat -b {address}{security.KcatOptions} -L

            """);
        output.Flush();
    }
}
