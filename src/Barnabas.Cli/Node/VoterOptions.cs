using System.CommandLine;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Raft;

namespace Barnabas.Cli;

/// <summary>The options that choose the first voters of a dynamic quorum.</summary>
internal sealed class VoterOptions
{
    private readonly Option<bool> _standalone =
        new("--standalone", "-s") { Description = "This controller is the quorum's only voter." };

    private readonly Option<bool> _none =
        new("--no-initial-controllers", "-N") { Description = "Voters come from other controllers." };

    private readonly Option<string?> _initial = new("--initial-controllers", "-I")
    {
        Description = "The voters, the same for all nodes: id@host:port:directory,...",
    };

    public void AddTo(Command command)
    {
        command.Add(_standalone);
        command.Add(_none);
        command.Add(_initial);
        command.Validators.Add(result =>
        {
            int chosen = (result.GetValue(_standalone) ? 1 : 0) + (result.GetValue(_none) ? 1 : 0)
                + (result.GetValue(_initial) is null ? 0 : 1);
            if (chosen > 1)
            {
                result.AddError(
                    "only one of --standalone, --no-initial-controllers and --initial-controllers may be given");
            }
        });
    }

    public bool HasNoVoters(ParseResult parsed) => parsed.GetValue(_none);

    public VoterSet? VotersOf(ParseResult parsed, NodeConfiguration node)
    {
        if (parsed.GetValue(_standalone))
        {
            return node.Roles.HasFlag(ProcessRoles.Controller)
                ? StorageCommand.Alone(node)
                : throw new StorageFormatException(
                    "--standalone is only for a controller: process.roles does not contain controller");
        }

        return parsed.GetValue(_initial) is { } initial
            ? VoterSet.ParseDynamic(initial, node.ControllerListenerNames[0])
            : null;
    }
}
