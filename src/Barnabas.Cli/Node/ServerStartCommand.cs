using System.CommandLine;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary><c>barnabas server-start server.properties</c>: like <c>kafka-server-start</c>.</summary>
internal static class ServerStartCommand
{
    public static Command Create()
    {
        Argument<FileInfo> file = new("server.properties") { Description = "The configuration, in Kafka's format." };
        Option<bool> daemon = new("--daemon")
        {
            Description = "Refused, because a node runs in the foreground: systemd, or nohup with &, keeps it running.",
        };
        daemon.Validators.Add(static result =>
        {
            if (!result.Implicit)
            {
                result.AddError(
                    "--daemon is not there: a node runs in the foreground. Use systemd, or nohup with & at the end.");
            }
        });
        NodeOptions options = new();
        Command command = new("server-start", "Run a node with a configuration file.") { file, daemon };
        options.AddTo(command);
        command.SetAction(parsed =>
        {
            TextWriter error = parsed.InvocationConfiguration.Error;
            FileInfo path = parsed.GetRequiredValue(file);
            if (PropertiesReader.TryRead(path, error) is not { } properties)
            {
                return ExitCodes.Usage;
            }

            NodeSetup setup = new(properties, options.OverridesOf(parsed), new ProvidedValues());
            if (NodeRun.Accept(setup.Result, path.ToString(), error) is not { } configuration)
            {
                return ExitCodes.Usage;
            }

            using StreamLoggerFactory loggers = options.CreateLoggers(parsed);
            return NodeRun.Run(configuration, loggers, setup.Log);
        });
        return command;
    }
}
