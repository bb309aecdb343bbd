using System.CommandLine;
using Barnabas.Configuration;
using Barnabas.Host;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary>
/// The common part of the commands that run a node.
/// </summary>
internal static class NodeRun
{
    /// <summary>
    /// Returns the configuration, or prints all of its errors and warnings and returns null. A warning may explain an
    /// error: a misspelled key is ignored and missing elsewhere.
    /// </summary>
    /// <param name="logsWarnings">True if the caller logs the warnings of a valid configuration.</param>
    public static NodeConfiguration? Accept(
        NodeConfigurationResult result, string source, TextWriter error, bool logsWarnings = true)
    {
        foreach (ConfigProblem problem in result.Problems)
        {
            error.WriteEscapedLine($"error: {source}: {problem}");
        }

        foreach (ConfigProblem note in result.Configuration is null || !logsWarnings ? result.Notes : [])
        {
            error.WriteEscapedLine($"warning: {source}: {note}");
        }

        return result.Configuration;
    }

    /// <param name="logSetup">Logs what there is to say about the configuration.</param>
    /// <param name="whenReady">Gets the addresses of the console and the schema registry, if they are served.</param>
    public static int Run(
        NodeConfiguration configuration,
        StreamLoggerFactory loggers,
        Action<ILogger> logSetup,
        Action<Uri?, Uri?>? whenReady = null)
    {
        using MetricRegistry metrics = new();
        Node node = new(configuration, loggers, metrics) { Codecs = SystemCodecs.Create() };
        NodeConsole? console = NodeConsole.For(configuration, node, metrics, loggers);
        RegistryServer? registry = null;
        NodeProcess process = new(configuration, loggers, metrics)
        {
            WhenAnnounced = () =>
            {
                logSetup(loggers.CreateLogger("configuration"));
                registry = NodeRegistry.TryStart(configuration, node, loggers);
                console?.ServesRegistry = registry is not null;
            },
            Pages = console is null ? null : console.HandleAsync,
            WhenHttpListens = address => console?.Announce(address),
            WhenStopping = () =>
            {
                console?.Close();
                registry?.Dispose();
            },
        };
        return process.Run(node, ready =>
        {
            registry?.Load();
            _ = NodeBalancer.RunAsync(configuration, node, loggers);
            whenReady?.Invoke(console?.Address, registry?.Address);
        });
    }
}
