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
    public static int Run(
        NodeConfiguration configuration,
        StreamLoggerFactory loggers,
        Action<ILogger> logSetup,
        Action<INode>? whenReady = null)
    {
        using MetricRegistry metrics = new();
        NodeProcess process = new(configuration, loggers, metrics)
        {
            WhenAnnounced = () => logSetup(loggers.CreateLogger("configuration")),
        };
        return process.Run(new Node(configuration, loggers, metrics), whenReady);
    }
}
