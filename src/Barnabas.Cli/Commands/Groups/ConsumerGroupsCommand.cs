using System.CommandLine;
using Barnabas.Client;
using Barnabas.Coordination;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas consumer-groups</c>, like <c>kafka-consumer-groups</c>: lists, describes and deletes groups, and
/// deletes or resets their offsets.
/// </summary>
internal sealed class ConsumerGroupsCommand
{
    private static readonly string[] States =
        ["Assigning", "CompletingRebalance", "Empty", "Dead", "PreparingRebalance", "Stable", "Reconciling"];

    private readonly ClusterOptions _cluster = new()
    {
        Timeout = SharedOptions.Value<long?>("--timeout", "ms", "How long to wait for a coordinator (60000)"),
    };

    private readonly Option<bool> _list = SharedOptions.Flag("--list", "List the groups");
    private readonly Option<bool> _describe =
        SharedOptions.Flag("--describe", "Describe groups; by default their offsets and lag");
    private readonly Option<bool> _delete = SharedOptions.Flag("--delete", "Delete groups without members");
    private readonly Option<bool> _deleteOffsets =
        SharedOptions.Flag("--delete-offsets", "Delete offsets of a group for topics that it does not subscribe to");
    private readonly Option<bool> _resetOffsets = SharedOptions.Flag(
        "--reset-offsets", "Set the offsets of groups without members; only shows them without --execute");
    private readonly Option<string?> _validateRegex = SharedOptions.Value<string?>(
        "--validate-regex", "regex", "Tell whether brokers accept a regular expression for topics; asks no broker");
    private readonly GroupSelection _groups = new("The group; may be repeated, except for --delete-offsets");
    private readonly Option<bool> _offsets = SharedOptions.Flag("--offsets", "With --describe: offsets and lag");
    private readonly Option<bool> _members = SharedOptions.Flag("--members", "With --describe: the members");
    private readonly Option<string?> _state = WordLists.Option(
        "--state", "With --describe: the state. With --list: the states, or only groups in these states");
    private readonly Option<string?> _type =
        WordLists.Option("--type", "With --list: the types, or only groups of these types");
    private readonly Option<bool> _verbose = SharedOptions.Flag("--verbose", "With --describe: more columns");
    private readonly OffsetResetOptions _reset = new();

    private ConsumerGroupsCommand()
    {
    }

    public static Command Create()
    {
        ConsumerGroupsCommand options = new();
        Command command = new("consumer-groups", "List, describe and delete consumer groups, and change their offsets")
        {
            options._list, options._describe, options._delete, options._deleteOffsets, options._resetOffsets,
            options._validateRegex, options._groups.Named, options._groups.All, options._offsets,
            options._members, options._state, options._type, options._verbose,
        };
        options._reset.AddTo(command);
        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        CheckCombination(parsed);
        if (parsed.GetValue(_validateRegex) is { } regex)
        {
            ValidateRegex(regex, _cluster.IsJson(parsed));
            return 0;
        }

        await using KafkaAdmin admin = _cluster.NewAdmin(parsed, messages);
        await using KafkaRequests requests = _cluster.NewRequests(parsed, messages);
        bool asJson = _cluster.IsJson(parsed);
        if (parsed.GetValue(_list))
        {
            await ListAsync(parsed, admin, cancellation).ConfigureAwait(false);
            return 0;
        }

        IReadOnlyList<string> groups =
            await _groups.SelectAsync(parsed, admin, GroupTexts.IsOfConsumers, cancellation).ConfigureAwait(false);
        if (parsed.GetValue(_describe))
        {
            GroupDescriber describer = new(admin, requests, messages, asJson, parsed.GetValue(_verbose));
            foreach (string group in groups)
            {
                await DescribeAsync(parsed, describer, group, cancellation).ConfigureAwait(false);
            }

            return 0;
        }

        if (parsed.GetValue(_delete))
        {
            GroupDeletion deletion = new(requests, messages, "consumer");
            await deletion.DeleteAsync(groups, cancellation).ConfigureAwait(false);
            return deletion.Print(asJson);
        }

        bool isOnlyGroup = parsed.GetValue(_groups.Named) is [_];
        GroupOffsetChange change = new(admin, requests, messages, asJson);
        if (parsed.GetValue(_resetOffsets))
        {
            return await change.ResetAsync(groups, isOnlyGroup, _reset, parsed, cancellation).ConfigureAwait(false);
        }

        return isOnlyGroup
            ? await change.DeleteAsync(groups[0], _reset.Topics(parsed), cancellation).ConfigureAwait(false)
            : throw new CommandFailure("Exactly one --group is required to delete offsets");
    }

    /// <summary>
    /// Refuses options that belong to another action. Kafka's tool ignores some of them, as <c>--dry-run</c> with
    /// <c>--delete-offsets</c>, and then does more than was asked for.
    /// </summary>
    private void CheckCombination(ParseResult parsed)
    {
        Option[] actions = [_list, _describe, _delete, _resetOffsets, _deleteOffsets, _validateRegex];
        if (actions.Count(parsed.IsGiven) != 1)
        {
            throw new CommandFailure("Command must include exactly one action: --list, --describe, --delete, "
                + "--reset-offsets, --delete-offsets, --validate-regex");
        }

        parsed.RefuseOthers(
            actions.Single(parsed.IsGiven),
            ([_groups.Named, _groups.All], [_describe, _delete, _resetOffsets, _deleteOffsets]),
            ([_offsets, _members, _verbose], [_describe]),
            ([_state], [_describe, _list]),
            ([_type], [_list]),
            (_reset.Scope, [_resetOffsets, _deleteOffsets]),
            (_reset.Changes, [_resetOffsets]));
    }

    /// <exception cref="CommandFailure">The expression is invalid.</exception>
    private static void ValidateRegex(string regex, bool asJson)
    {
        try
        {
            _ = new TopicPattern(regex);
        }
        catch (PatternSyntaxException fault)
        {
            throw new CommandFailure($"The regular expression `{regex}` is invalid: {fault.Message}.");
        }

        Console.Out.WriteLine(asJson
            ? JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteString("valid", regex);
                json.WriteEndObject();
            })
            : $"The regular expression `{regex}` is valid.");
    }

    private async Task DescribeAsync(
        ParseResult parsed, GroupDescriber describer, string group, CancellationToken cancellation)
    {
        bool members = parsed.GetValue(_members);
        bool state = parsed.IsGiven(_state);
        if ((members ? 1 : 0) + (state ? 1 : 0) + (parsed.GetValue(_offsets) ? 1 : 0) > 1)
        {
            throw new CommandFailure(
                "Option [describe] takes at most one of these options: [members], [offsets], [state]");
        }

        await (members ? describer.MembersAsync(group, cancellation)
            : state ? describer.StateAsync(group, cancellation)
            : describer.OffsetsAsync(group, cancellation)).ConfigureAwait(false);
    }

    private async Task ListAsync(ParseResult parsed, KafkaAdmin admin, CancellationToken cancellation)
    {
        HashSet<string>? states = WordLists.Read(parsed, _state, "state", States);
        HashSet<string>? types = WordLists.Read(parsed, _type, "types", ["Consumer", "Classic"]);
        GroupListing[] groups =
        [
            .. (await admin.ListGroupsAsync(cancellation: cancellation).ConfigureAwait(false))
                .Where(GroupTexts.IsOfConsumers)
                .Where(group => states?.Contains(group.State) != false)
                .Where(group => types?.Contains(GroupTexts.TypeOf(group)) != false),
        ];
        if (_cluster.IsJson(parsed))
        {
            Console.Out.WriteLine(GroupTexts.ToJson(groups));
            return;
        }

        bool showsState = parsed.IsGiven(_state);
        bool showsType = parsed.IsGiven(_type);
        if (!showsState && !showsType)
        {
            Array.ForEach(groups, static group => TextOutput.WriteLine(group.GroupId));
            return;
        }

        Table table = new([
            ("GROUP", 25), .. showsType ? [("TYPE", 20)] : Array.Empty<(string, int)>(),
            .. showsState ? [("STATE", 20)] : Array.Empty<(string, int)>(),
        ]);
        foreach (GroupListing group in groups)
        {
            table.Add([
                group.GroupId, .. showsType ? [GroupTexts.TypeOf(group)] : Array.Empty<string>(),
                .. showsState ? [group.State] : Array.Empty<string>(),
            ]);
        }

        Console.Out.Write(table);
    }
}
