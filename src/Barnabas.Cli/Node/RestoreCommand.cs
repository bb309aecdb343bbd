using System.CommandLine;
using Barnabas.Configuration;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary><c>barnabas restore</c>: formats a node of a new cluster from a backup.</summary>
internal sealed class RestoreCommand
{
    private readonly Option<FileInfo> _config = StorageCommand.Config();
    private readonly VoterOptions _quorum = new();
    private readonly Option<string[]> _scram = StorageCommand.Scram();

    private readonly Option<string> _from = new("--from")
    {
        Description = "The barnabas.backup.name of the lost cluster.",
        Required = true,
    };

    private readonly Option<bool> _execute = new("--execute")
    {
        Description = "Write the data directories. Without it, only print what would be restored.",
    };

    private readonly Option<bool> _withoutSecrets = new(RestoreChecks.WithoutSecrets)
    {
        Description = "Leave out SCRAM credentials, delegation tokens and passwords.",
    };

    private readonly Option<bool> _widerAccess = new(RestoreChecks.WiderAccess)
    {
        Description = "Accept a configuration that permits more than that of the lost cluster.",
    };

    private readonly Option<bool> _shorterRetention = new(RestoreChecks.ShorterRetention)
    {
        Description = "Accept defaults that delete records or offsets sooner than those of the lost cluster.",
    };

    private readonly Option<bool> _missingRecords = new(RestoreChecks.MissingRecords)
    {
        Description = "Accept partitions that were never fully saved, or whose remote segments are missing.",
    };

    public static Command Create() => new RestoreCommand().Build();

    private Command Build()
    {
        Command command = new("restore", "Create this node of a new cluster from a backup in the remote store.")
        {
            _config, _from, _execute, _withoutSecrets, _widerAccess, _shorterRetention, _missingRecords, _scram,
        };
        _quorum.AddTo(command);
        command.SetAction(parsed => StorageCommand.Run(
            parsed, _config, node => Restorer.With(node, RequestOf(parsed), restorer => Run(parsed, node, restorer))));
        return command;
    }

    private RestoreRequest RequestOf(ParseResult parsed) => new(
        parsed.GetRequiredValue(_from),
        parsed.GetValue(_withoutSecrets),
        parsed.GetValue(_widerAccess),
        parsed.GetValue(_shorterRetention),
        parsed.GetValue(_missingRecords));

    private int Run(ParseResult parsed, NodeConfiguration node, Restorer restorer)
    {
        (TextWriter output, TextWriter error) =
            (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
        RestorePrinter.Print(restorer.Plan, output);
        RestorePrinter.Warn(restorer.Warnings, error);
        if (!parsed.GetValue(_execute))
        {
            RestorePrinter.Warn(
                restorer.Refusals.Select(static refusal => $"--execute would be refused. {refusal}"), error);
            output.WriteLine("Nothing was written. To restore this node, add --execute.");
            return ExitCodes.Success;
        }

        restorer.Execute(_quorum.VotersOf(parsed, node), _quorum.HasNoVoters(parsed), parsed.GetValue(_scram) ?? []);
        output.WriteLine(
            $"Restored node {node.NodeId} of cluster {restorer.Plan.ClusterId}. Start when all are restored.");
        return StorageCommand.WarnOfOtherOwners(node, error);
    }
}
