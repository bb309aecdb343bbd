using System.CommandLine;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas share-groups</c>, like <c>kafka-share-groups</c>: lists, describes and deletes share groups, and deletes
/// or resets their offsets.
/// </summary>
internal sealed class ShareGroupsCommand
{
    private readonly ClusterOptions _cluster = new()
    {
        Timeout = SharedOptions.Value<long?>("--timeout", "ms", "How long to wait for a coordinator (60000)"),
    };

    private readonly Option<bool> _list = SharedOptions.Flag("--list", "List the share groups");
    private readonly Option<bool> _describe =
        SharedOptions.Flag("--describe", "Describe share groups; by default their start offsets and lag");
    private readonly Option<bool> _delete = SharedOptions.Flag("--delete", "Delete share groups without members");
    private readonly Option<bool> _deleteOffsets =
        SharedOptions.Flag("--delete-offsets", "Delete the state of topics in a share group without members");
    private readonly Option<bool> _resetOffsets = SharedOptions.Flag(
        "--reset-offsets",
        "Set the start offsets of share groups without members, and forget what was delivered after them; only shows "
        + "them without --execute");
    private readonly GroupSelection _groups = new("The share group; may be repeated, except for --delete-offsets");
    private readonly Option<bool> _offsets = SharedOptions.Flag("--offsets", "With --describe: start offsets and lag");
    private readonly Option<bool> _members = SharedOptions.Flag("--members", "With --describe: the members");
    private readonly Option<string?> _state = WordLists.Option(
        "--state", "With --describe: the state. With --list: the states, or only groups in these states");
    private readonly Option<bool> _verbose = SharedOptions.Flag("--verbose", "With --describe: more columns");
    private readonly OffsetResetOptions _reset = new();

    private ShareGroupsCommand()
    {
    }

    public static Command Create()
    {
        ShareGroupsCommand options = new();
        Command command = new("share-groups", "List, describe and delete share groups, and change their offsets")
        {
            options._list, options._describe, options._delete, options._deleteOffsets, options._resetOffsets,
            options._groups.Named, options._groups.All, options._offsets, options._members, options._state,
            options._verbose,
        };
        options._reset.AddTo(command);
        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        CheckCombination(parsed);
        await using KafkaAdmin admin = _cluster.NewAdmin(parsed, messages);
        await using KafkaRequests requests = _cluster.NewRequests(parsed, messages);
        bool asJson = _cluster.IsJson(parsed);
        if (parsed.GetValue(_list))
        {
            await ListAsync(parsed, admin, cancellation).ConfigureAwait(false);
            return 0;
        }

        IReadOnlyList<string> groups =
            await _groups.SelectAsync(parsed, admin, GroupTexts.IsShareGroup, cancellation).ConfigureAwait(false);
        if (parsed.GetValue(_describe))
        {
            ShareGroupDescriber describer = new(admin, messages, asJson, parsed.GetValue(_verbose));
            foreach (string group in groups.Order(StringComparer.Ordinal))
            {
                await (parsed.GetValue(_members) ? describer.MembersAsync(group, cancellation)
                    : parsed.IsGiven(_state) ? describer.StateAsync(group, cancellation)
                    : describer.OffsetsAsync(group, cancellation)).ConfigureAwait(false);
            }

            return 0;
        }

        if (parsed.GetValue(_delete))
        {
            GroupDeletion deletion = new(requests, messages, "share");
            await DeleteAsync(admin, deletion, groups, cancellation).ConfigureAwait(false);
            return deletion.Print(asJson);
        }

        bool isOnlyGroup = parsed.GetValue(_groups.Named) is [_];
        ShareOffsetChange change = new(admin, requests, messages, asJson);
        if (parsed.GetValue(_resetOffsets))
        {
            return await change.ResetAsync(groups, isOnlyGroup, _reset, parsed, cancellation).ConfigureAwait(false);
        }

        return isOnlyGroup
            ? await change.DeleteTopicsAsync(groups[0], _reset.Topics(parsed), asJson, cancellation)
                .ConfigureAwait(false)
            : throw new CommandFailure("Exactly one --group is required to delete offsets");
    }

    /// <summary>The request would delete a group of any type.</summary>
    private static async Task DeleteAsync(
        KafkaAdmin admin, GroupDeletion deletion, IReadOnlyList<string> groups, CancellationToken cancellation)
    {
        HashSet<string> known =
        [
            .. (await admin.ListGroupsAsync(cancellation: cancellation).ConfigureAwait(false))
                .Where(GroupTexts.IsShareGroup)
                .Select(static group => group.GroupId),
        ];
        foreach (string group in groups.Except(known))
        {
            deletion.Refuse(group, ErrorCode.GroupIdNotFound, $"Group '{group}' is not a share group.");
        }

        await deletion.DeleteAsync(groups.Intersect(known), cancellation).ConfigureAwait(false);
    }

    private void CheckCombination(ParseResult parsed)
    {
        Option[] actions = [_list, _describe, _delete, _resetOffsets, _deleteOffsets];
        if (actions.Count(parsed.IsGiven) != 1)
        {
            throw new CommandFailure("Command must include exactly one action: --list, --describe, --delete, "
                + "--reset-offsets, --delete-offsets.");
        }

        parsed.RefuseOthers(
            actions.Single(parsed.IsGiven),
            ([_groups.Named, _groups.All], [_describe, _delete, _resetOffsets, _deleteOffsets]),
            ([_offsets, _members, _verbose], [_describe]),
            ([_state], [_describe, _list]),
            (_reset.Scope, [_resetOffsets, _deleteOffsets]),
            (_reset.Changes, [_resetOffsets]));
        if (((Option[])[_members, _offsets, _state]).Count(parsed.IsGiven) > 1)
        {
            throw new CommandFailure(
                "Option [describe] takes at most one of these options: [members], [offsets], [state]");
        }
    }

    private async Task ListAsync(ParseResult parsed, KafkaAdmin admin, CancellationToken cancellation)
    {
        HashSet<string>? states = WordLists.Read(parsed, _state, "state", ["Empty", "Stable", "Dead"]);
        GroupListing[] groups =
        [
            .. (await admin.ListGroupsAsync(cancellation: cancellation).ConfigureAwait(false))
                .Where(group => GroupTexts.IsShareGroup(group) && states?.Contains(group.State) != false),
        ];
        if (_cluster.IsJson(parsed))
        {
            Console.Out.WriteLine(GroupTexts.ToJson(groups));
        }
        else if (parsed.IsGiven(_state))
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
