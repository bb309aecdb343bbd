using System.CommandLine;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas streams-groups</c>, like <c>kafka-streams-groups</c>: lists, describes and deletes streams groups,
/// deletes or resets their offsets, and deletes their internal topics.
/// </summary>
internal sealed class StreamsGroupsCommand() : GroupTool(
    "streams",
    ["Empty", "NotReady", "Stable", "Assigning", "Reconciling", "Dead"],
    new OffsetResetOptions("--input-topic", "--all-input-topics"))
{
    private readonly Option<bool> _topology =
        SharedOptions.Flag("--topology", "With --describe: the subtopologies and their topics");

    private readonly Option<bool> _allInternal = SharedOptions.Flag(
        "--delete-all-internal-topics",
        "With --delete, or --reset-offsets --execute: also delete the repartition and changelog topics");

    private readonly Option<string[]> _internal = SharedOptions.Value<string[]>(
        "--delete-internal-topic", "topic", "With --reset-offsets --execute: also delete this one; may be repeated");

    protected override Option<bool> DeleteOffsets { get; } =
        SharedOptions.Flag("--delete-offsets", "Delete offsets of input topics in a streams group without members");

    protected override Option<bool> ResetOffsets { get; } = SharedOptions.Flag(
        "--reset-offsets",
        "Set the offsets of input topics in streams groups without members; only shows them without --execute");

    protected override Option[] Views => [.. base.Views, _topology];

    protected override (IEnumerable<Option> Options, Option[] Actions)[] More =>
        [([_topology], [Describe]), ([_allInternal], [Delete, ResetOffsets]), ([_internal], [ResetOffsets])];

    public static Command Create() => new StreamsGroupsCommand().ToCommand();

    protected override async Task<int> ActAsync(
        ParseResult parsed,
        IReadOnlyList<string> groups,
        KafkaAdmin admin,
        KafkaRequests requests,
        Messages messages,
        CancellationToken cancellation)
    {
        bool asJson = Cluster.IsJson(parsed);
        IReadOnlyDictionary<string, GroupDescription> described =
            await admin.DescribeGroupsAsync([.. groups.Distinct()], cancellation).ConfigureAwait(false);
        StreamsApplications applications = new(described, admin, messages);
        if (parsed.GetValue(Describe))
        {
            StreamsGroupDescriber describer = new(admin, requests, messages, asJson, parsed.GetValue(Verbose));
            foreach (GroupDescription group in groups.Select(applications.Require))
            {
                await DescribeAsync(parsed, describer, group, cancellation).ConfigureAwait(false);
            }

            return 0;
        }

        if (parsed.GetValue(Delete))
        {
            GroupDeletion deletion = new(requests, messages, "streams");
            await DeleteAsync(admin, deletion, groups, cancellation).ConfigureAwait(false);
            int exitCode = deletion.Print(asJson);
            string[] topics = parsed.GetValue(_allInternal) ? applications.InternalTopicsOf(deletion.Deleted) : [];
            return await applications.DeleteTopicsAsync(topics, asJson, cancellation).ConfigureAwait(false) | exitCode;
        }

        IReadOnlyDictionary<string, HashSet<int>?> named = Reset.Topics(parsed);
        applications.RequireInputs(groups, named.Keys);
        GroupOffsetChange change = new(admin, requests, messages, asJson) { IsInScope = applications.IsSourceOf };
        if (parsed.GetValue(ResetOffsets))
        {
            return await ResetAsync(parsed, groups, applications, change, cancellation).ConfigureAwait(false);
        }

        Dictionary<TopicPartition, CommittedPosition> committed =
            await CommittedOffsets.ReadAsync(requests, groups[0], cancellation).ConfigureAwait(false);
        named = named.Count > 0 ? named : committed.Keys
            .Where(partition => applications.IsSourceOf(groups[0], partition.Topic))
            .GroupBy(static partition => partition.Topic, static partition => partition.Partition)
            .ToDictionary(static topic => topic.Key, static HashSet<int>? (topic) => [.. topic]);
        return named.Count > 0
            ? await change.DeleteAsync(groups[0], named, cancellation).ConfigureAwait(false)
            : throw new CommandFailure($"Group '{groups[0]}' has no offsets of its input topics.");
    }

    private async Task DescribeAsync(
        ParseResult parsed, StreamsGroupDescriber describer, GroupDescription group, CancellationToken cancellation)
    {
        if (parsed.GetValue(Members))
        {
            describer.Members(group);
        }
        else if (parsed.IsGiven(State))
        {
            describer.State(group);
        }
        else if (parsed.GetValue(_topology))
        {
            describer.Topology(group);
        }
        else
        {
            await describer.OffsetsAsync(group, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<int> ResetAsync(
        ParseResult parsed,
        IReadOnlyList<string> groups,
        StreamsApplications applications,
        GroupOffsetChange change,
        CancellationToken cancellation)
    {
        string[] named = parsed.GetValue(_internal) ?? [];
        bool deletes = named.Length > 0 || parsed.GetValue(_allInternal);
        if (deletes && !Reset.IsExecuted(parsed))
        {
            throw new CommandFailure("Internal topics are only deleted with --execute.");
        }

        string[] owned = deletes ? applications.InternalTopicsOf(groups) : [];
        if (named.Except(owned).FirstOrDefault() is { } foreign)
        {
            throw new CommandFailure($"'{foreign}' is not an internal topic of the group. Nothing was changed.");
        }

        bool isOnlyGroup = parsed.GetValue(Groups.Named) is [_];
        int exitCode = await change.ResetAsync(groups, isOnlyGroup, Reset, parsed, cancellation).ConfigureAwait(false);
        if (exitCode != 0)
        {
            // A group that could not be reset may be running.
            return deletes ? throw new CommandFailure("No internal topic was deleted, because a reset failed.") : 1;
        }

        string[] topics = parsed.GetValue(_allInternal) ? owned : named;
        return await applications
            .DeleteTopicsAsync(topics, Cluster.IsJson(parsed) || Reset.IsExport(parsed), cancellation)
            .ConfigureAwait(false);
    }
}
