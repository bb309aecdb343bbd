using System.CommandLine;
using Barnabas.Configuration;
using Barnabas.Host;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary>
/// The common part of <c>start</c> and <c>server-start</c>: runs a node with a validated configuration.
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

    public static int Run(
        NodeConfiguration configuration,
        IReadOnlyList<ConfigProblem> notes,
        StreamLoggerFactory loggers,
        Action<INode>? whenReady = null)
    {
        ILogger log = loggers.CreateLogger("configuration");
        foreach (ConfigProblem note in notes)
        {
            NodeProcess.Note(log, note);
        }

        using MetricRegistry metrics = new();
        Node node = new(configuration, loggers, metrics);
        return new NodeProcess(configuration, loggers, metrics).Run(node, whenReady);
    }
}
