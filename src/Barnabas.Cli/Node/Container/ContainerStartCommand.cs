using System.Collections;
using System.CommandLine;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Raft;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary><c>barnabas container-start</c>: what <c>/etc/kafka/docker/run</c> does in the container image.</summary>
internal sealed class ContainerStartCommand
{
    private const string LoggerName = "container";

    private readonly Argument<string[]> _assignments = new("NAME=value")
    {
        Description = "Variables that win over those of the environment.",
    };

    private readonly Option<FileInfo> _mounted = new("--mounted-config")
    {
        Description = "A configuration file that variables add to. It need not exist.",
        DefaultValueFactory = _ => new FileInfo("/mnt/shared/config/server.properties"),
    };

    private readonly Option<FileInfo> _final = new("--final-config")
    {
        Description = "Where the resulting configuration is written, for tools that need it.",
        DefaultValueFactory = _ => new FileInfo("/opt/kafka/config/server.properties"),
    };

    private readonly Option<string> _secrets = new("--secrets")
    {
        Description = "The directory of key stores and password files.",
        DefaultValueFactory = _ => "/etc/kafka/secrets",
    };

    private readonly Option<bool> _print = new("--print-config")
    {
        Description = "Print the configuration, with its passwords, and do not start.",
    };

    private readonly NodeOptions _node = new();

    public static Command Create()
    {
        ContainerStartCommand start = new();
        Command command = new(
            "container-start", "Run a node from KAFKA_* variables, like the image apache/kafka; formats new disks.")
        {
            start._assignments, start._mounted, start._final, start._secrets, start._print,
        };
        start._node.AddTo(command);
        command.SetAction(start.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        TextWriter error = parsed.InvocationConfiguration.Error;
        int exitCode = ExitCodes.Usage;
        try
        {
            Dictionary<string, string> variables = ReadVariables(parsed);
            ContainerConfiguration container =
                new(variables, parsed.GetRequiredValue(_mounted), parsed.GetRequiredValue(_secrets));
            if (parsed.GetValue(_print))
            {
                parsed.InvocationConfiguration.Output.Write(container.ToProperties());
                return ExitCodes.Success;
            }

            NodeSetup setup = new(PropertiesFile.Parse(""), container.Keys, new ProvidedValues());
            NodeConfigurationResult result = container.WithSources(setup.Result);
            if (NodeRun.Accept(result, "container", error) is not { } node)
            {
                return ExitCodes.Usage;
            }

            using StreamLoggerFactory loggers = _node.CreateLoggers(parsed, LevelOf(variables));
            ILogger log = loggers.CreateLogger(LoggerName);
            // Callers may wait for the readiness line, so it is logged at any log level.
            loggers.SetLevel(LoggerName, "INFO");
            WriteFinal(container, parsed.GetRequiredValue(_final), error);
            exitCode = ExitCodes.Failure;
            bool isNew = node.Roles != ProcessRoles.None && Format(container, node);
            return NodeRun.Run(
                node,
                loggers,
                configurationLog =>
                {
                    setup.Log(configurationLog, result.Notes);
                    LogPreparation(log, container, node, isNew);
                },
                (_, _) => ProcessLog.ContainerReady(log));
        }
        catch (CommandFailure failure)
        {
            error.WriteEscapedLine($"error: {failure.Message}");
            return exitCode;
        }
    }

    private Dictionary<string, string> ReadVariables(ParseResult parsed)
    {
        foreach (string assignment in parsed.GetValue(_assignments) ?? [])
        {
            if (assignment.Split('=', 2) is not [{ Length: > 0 } name, string value] || name.StartsWith('-'))
            {
                throw new CommandFailure($"expected an option or NAME=value, not '{assignment}'");
            }

            // Also for config providers, and for the JAAS file that KAFKA_OPTS names.
            Environment.SetEnvironmentVariable(name, value);
        }

        Dictionary<string, string> variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(static entry => (string)entry.Key, static entry => (string?)entry.Value ?? "");
        foreach ((string key, string value) in _node.OverridesOf(parsed))
        {
            variables[ContainerVariables.NameOf(key)] = StartCommand.Escape(value);
        }

        return variables;
    }

    private static LogLevel? LevelOf(Dictionary<string, string> variables) =>
        variables.GetValueOrDefault(ContainerVariables.LogLevel, "").Trim().ToUpperInvariant() switch
        {
            "" => null,
            "ALL" => LogLevel.Trace,
            "OFF" => LogLevel.Critical,
            var name when IBrokerLoggers.LevelNames.ToList().IndexOf(name) is >= 0 and var level => (LogLevel)level,
            var name => throw new CommandFailure(
                $"{ContainerVariables.LogLevel} is {name}, allowed: {string.Join(", ", IBrokerLoggers.LevelNames)}"),
        };

    private static bool Format(ContainerConfiguration container, NodeConfiguration node)
    {
        return AutomaticFormat.Run(
            node, container.ClusterId ?? ContainerConfiguration.DefaultClusterId, RequireStaticVoters, CheckCluster);

        // With a lost disk, the first voter of a dynamic quorum would start a second cluster beside the first.
        VoterSet? RequireStaticVoters() => node.Voters.Count > 0 || !node.Roles.HasFlag(ProcessRoles.Controller)
            ? null
            : throw new CommandFailure(
                "A controller without KAFKA_CONTROLLER_QUORUM_VOTERS is not formatted automatically, because an empty "
                + "disk does not tell a new cluster from a lost voter. Set that variable, or run once in this image: "
                + "barnabas container-start --print-config | barnabas storage format --config /dev/stdin "
                + "--cluster-id ID, with --standalone, --initial-controllers or --no-initial-controllers");

        void CheckCluster(string directory, string stored)
        {
            if (container.ClusterId is { } given && given != stored)
            {
                throw new CommandFailure(
                    $"{ContainerVariables.ClusterId} is {given}, but {directory} belongs to the cluster {stored}. "
                    + "Correct the variable, or mount the volume of this node");
            }
        }
    }

    private static void LogPreparation(
        ILogger log, ContainerConfiguration container, NodeConfiguration node, bool isNew)
    {
        if (container.Added.Count > 0)
        {
            string keys = string.Join(", ", container.Added.Select(key => $"{key}={container.Keys[key]}"));
            ProcessLog.SingleNode(log, keys);
        }

        if (isNew)
        {
            string directories = string.Join(", ", DirectoryAccess.DirectoriesOf(node));
            ProcessLog.Formatted(log, directories, container.ClusterId ?? ContainerConfiguration.DefaultClusterId);
        }
    }

    /// <summary>The node does not read this file, so it also starts with a read-only root file system.</summary>
    private static void WriteFinal(ContainerConfiguration container, FileInfo file, TextWriter error)
    {
        try
        {
            // A new file that only its owner may read, because it may contain passwords.
            file.Delete();
            FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            }

            using StreamWriter writer = new(file.FullName, options);
            writer.Write(container.ToProperties());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            error.WriteEscapedLine($"warning: {file} is not written, which only matters to tools: {failure.Message}");
        }
    }
}
