using System.CommandLine;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// What <c>share-groups</c> and <c>streams-groups</c> have in common: their actions, and the listing and deletion of
/// groups of one type.
/// </summary>
/// <param name="type">The type of the groups, in lower case.</param>
/// <param name="states">The states that such a group can have.</param>
internal abstract class GroupTool(string type, string[] states, OffsetResetOptions reset)
{
    private readonly Option<bool> _list = SharedOptions.Flag("--list", $"List the {type} groups");
    private readonly Option<bool> _offsets = SharedOptions.Flag("--offsets", "With --describe: offsets and lag");

    protected ClusterOptions Cluster { get; } = new()
    {
        Timeout = SharedOptions.Value<long?>("--timeout", "ms", "How long to wait for a coordinator (60000)"),
    };

    protected Option<bool> Describe { get; } =
        SharedOptions.Flag("--describe", $"Describe {type} groups; by default their offsets and lag");

    protected Option<bool> Delete { get; } = SharedOptions.Flag("--delete", $"Delete {type} groups without members");

    protected abstract Option<bool> DeleteOffsets { get; }

    protected abstract Option<bool> ResetOffsets { get; }

    protected GroupSelection Groups { get; } = new($"The {type} group; may be repeated, except for --delete-offsets");

    protected Option<bool> Members { get; } = SharedOptions.Flag("--members", "With --describe: the members");

    protected Option<string?> State { get; } = WordLists.Option(
        "--state", "With --describe: the state. With --list: the states, or only groups in these states");

    protected Option<bool> Verbose { get; } = SharedOptions.Flag("--verbose", "With --describe: more columns");

    protected OffsetResetOptions Reset => reset;

    /// <summary>The options that choose what <c>--describe</c> shows.</summary>
    protected virtual Option[] Views => [Members, _offsets, State];

    /// <summary>Further options of the tool, with the actions that accept them.</summary>
    protected virtual (IEnumerable<Option> Options, Option[] Actions)[] More => [];

    protected Command ToCommand()
    {
        Command command = new($"{type}-groups", $"List, describe and delete {type} groups, and change their offsets")
        {
            _list, Describe, Delete, DeleteOffsets, ResetOffsets, Groups.Named, Groups.All, _offsets, Members, State,
            Verbose,
        };
        foreach (Option option in More.SelectMany(static more => more.Options))
        {
            command.Options.Add(option);
        }

        reset.AddTo(command);
        Cluster.AddTo(command);
        command.Runs(RunAsync, Cluster.Output);
        return command;
    }

    /// <summary>Carries out any action but <c>--list</c>, and returns the exit code.</summary>
    protected abstract Task<int> ActAsync(
        ParseResult parsed,
        IReadOnlyList<string> groups,
        KafkaAdmin admin,
        KafkaRequests requests,
        Messages messages,
        CancellationToken cancellation);

    /// <summary>Refuses groups of other types, which the request would delete too.</summary>
    protected async Task DeleteAsync(
        KafkaAdmin admin, GroupDeletion deletion, IReadOnlyList<string> groups, CancellationToken cancellation)
    {
        HashSet<string> known =
            [.. (await ListAsync(admin, cancellation).ConfigureAwait(false)).Select(static group => group.GroupId)];
        foreach (string group in groups.Except(known))
        {
            deletion.Refuse(group, ErrorCode.GroupIdNotFound, $"Group '{group}' is not a {type} group.");
        }

        await deletion.DeleteAsync(groups.Intersect(known), cancellation).ConfigureAwait(false);
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        CheckCombination(parsed);
        await using KafkaAdmin admin = Cluster.NewAdmin(parsed, messages);
        await using KafkaRequests requests = Cluster.NewRequests(parsed, messages);
        if (parsed.GetValue(_list))
        {
            HashSet<string>? wanted = WordLists.Read(parsed, State, "state", states);
            IEnumerable<GroupListing> listed = await ListAsync(admin, cancellation).ConfigureAwait(false);
            Print(parsed, [.. listed.Where(group => wanted?.Contains(group.State) != false)]);
            return 0;
        }

        IReadOnlyList<string> groups =
            await Groups.SelectAsync(parsed, admin, HasType, cancellation).ConfigureAwait(false);
        return parsed.GetValue(DeleteOffsets) && parsed.GetValue(Groups.Named) is not [_]
            ? throw new CommandFailure("Exactly one --group is required to delete offsets")
            : await ActAsync(parsed, groups, admin, requests, messages, cancellation).ConfigureAwait(false);
    }

    private void CheckCombination(ParseResult parsed)
    {
        Option[] actions = [_list, Describe, Delete, ResetOffsets, DeleteOffsets];
        if (actions.Count(parsed.IsGiven) != 1)
        {
            throw new CommandFailure("Command must include exactly one action: --list, --describe, --delete, "
                + "--reset-offsets, --delete-offsets.");
        }

        parsed.RefuseOthers(
            actions.Single(parsed.IsGiven),
            [
                ([Groups.Named, Groups.All], [Describe, Delete, ResetOffsets, DeleteOffsets]),
                ([_offsets, Members, Verbose], [Describe]),
                ([State], [Describe, _list]),
                (reset.Scope, [ResetOffsets, DeleteOffsets]),
                (reset.Changes, [ResetOffsets]),
                .. More,
            ]);
        if (Views.Count(parsed.IsGiven) > 1)
        {
            throw new CommandFailure("Option [describe] takes at most one of these options: "
                + string.Join(", ", Views.Select(static view => $"[{view.Name[2..]}]")));
        }
    }

    private bool HasType(GroupListing group) => group.Type.Equals(type, StringComparison.OrdinalIgnoreCase);

    private async Task<IEnumerable<GroupListing>> ListAsync(KafkaAdmin admin, CancellationToken cancellation) =>
        (await admin.ListGroupsAsync(cancellation: cancellation).ConfigureAwait(false)).Where(HasType);

    private void Print(ParseResult parsed, GroupListing[] groups)
    {
        if (Cluster.IsJson(parsed))
        {
            Console.Out.WriteLine(GroupTexts.ToJson(groups));
        }
        else if (parsed.IsGiven(State))
        {
            Table table = new(("GROUP", 15), ("STATE", 0));
            Array.ForEach(groups, group => table.Add(group.GroupId, group.State));
            Console.Out.Write(table);
        }
        else
        {
            Array.ForEach(groups, static group => TextOutput.WriteLine(group.GroupId));
        }
    }
}
