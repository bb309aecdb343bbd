using System.CommandLine;
using System.Text.Json;
using System.Text.RegularExpressions;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas streams-application-reset</c>, like <c>kafka-streams-application-reset</c>: deletes what a stopped
/// application has on the cluster, so that it starts from scratch.
/// </summary>
internal sealed partial class StreamsApplicationResetCommand
{
    private readonly ClusterOptions _cluster = new("--config-file");
    private readonly OffsetResetOptions _reset = new();
    private readonly Option<string> _application =
        new("--application-id") { Description = "The application.id", HelpName = "id", Required = true };
    private readonly Option<string[]> _inputs = Topics(
        "--input-topics", "Topics that it reads: set to their first record, unless another option says where to");
    private readonly Option<string[]> _intermediate =
        Topics("--intermediate-topics", "Topics that it writes and reads: set to their end");
    private readonly Option<string[]> _internal =
        Topics("--internal-topics", "Delete only these of its internal topics; --dry-run lists them");
    private readonly Option<bool> _force =
        SharedOptions.Flag("--force", "Remove members of the group that were killed; stop all instances first");

    private StreamsApplicationResetCommand()
    {
    }

    public static Command Create()
    {
        StreamsApplicationResetCommand options = new();
        Command command = new(
            "streams-application-reset",
            "Delete the internal topics of a stopped streams application and set its offsets back; "
            + "its local stores have to be deleted too")
        {
            options._application, options._inputs, options._intermediate, options._internal, options._force,
            options._reset.DryRun,
        };
        foreach (Option target in options._reset.Targets)
        {
            command.Options.Add(target);
        }

        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    /// <summary>True if the name is one that Kafka Streams gives to a topic of its own.</summary>
    internal static bool IsInternal(string topic, string application) =>
        topic.StartsWith($"{application}-", StringComparison.Ordinal)
        && InternalName().IsMatch(topic[application.Length..]);

    private static Option<string[]> Topics(string name, string description) =>
        SharedOptions.Value<string[]>(name, "a,b", description);

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        string application = parsed.GetValue(_application)!;
        await using KafkaAdmin admin = _cluster.NewAdmin(parsed, messages);
        await using KafkaRequests requests = _cluster.NewRequests(parsed, messages);
        IReadOnlyList<TopicDescription> topics = await admin.ListTopicsAsync(cancellation).ConfigureAwait(false);
        HashSet<string> inputs = Words(parsed, _inputs);
        HashSet<string> intermediate = Words(parsed, _intermediate);
        string[] missing = [.. inputs.Union(intermediate).Except(topics.Select(static topic => topic.Name))];
        Array.ForEach(missing, topic => messages.Error($"Topic '{topic}' does not exist: left out"));

        string[] owned =
        [
            .. topics.Select(static topic => topic.Name).Where(topic =>
                IsInternal(topic, application) && !inputs.Contains(topic) && !intermediate.Contains(topic)),
        ];
        string[] deleted = Words(parsed, _internal) is { Count: > 0 } chosen ? [.. chosen] : owned;
        if (deleted.Except(owned).FirstOrDefault() is { } foreign)
        {
            throw new CommandFailure($"'{foreign}' is not an internal topic of '{application}'");
        }

        SortedDictionary<TopicPartition, long> offsets = await PlanAsync(
            parsed, application, PartitionsOf(topics, inputs), PartitionsOf(topics, intermediate), admin, requests,
            messages, cancellation).ConfigureAwait(false);
        await RequireStoppedAsync(parsed, application, admin, cancellation).ConfigureAwait(false);
        if (parsed.GetValue(_reset.DryRun))
        {
            messages.Warning("Nothing is changed with --dry-run.");
        }
        else
        {
            await ChangeAsync(application, offsets, deleted, admin, requests, messages, cancellation)
                .ConfigureAwait(false);
        }

        Print(parsed, offsets, deleted);
        return missing.Length > 0 ? 1 : 0;
    }

    private async Task RequireStoppedAsync(
        ParseResult parsed, string application, KafkaAdmin admin, CancellationToken cancellation)
    {
        IReadOnlyList<GroupMemberDescription> members;
        try
        {
            members = (await admin.DescribeGroupAsync(application, cancellation).ConfigureAwait(false)).Members;
        }
        catch (KafkaException error) when (error.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            return;
        }

        if (members.Count == 0 || parsed.GetValue(_reset.DryRun))
        {
            return;
        }

        if (!parsed.GetValue(_force))
        {
            throw new CommandFailure(
                $"The group of '{application}' has {members.Count} members. Stop all instances. Those that were killed "
                + "remain members until their session ends; --force removes them.");
        }

        foreach (AdminResult result in await admin.RemoveMembersFromGroupAsync(application, members, cancellation)
            .ConfigureAwait(false))
        {
            result.ThrowIfFailed();
        }
    }

    private async Task<SortedDictionary<TopicPartition, long>> PlanAsync(
        ParseResult parsed,
        string application,
        IReadOnlyCollection<TopicPartition> inputs,
        IReadOnlyCollection<TopicPartition> intermediate,
        KafkaAdmin admin,
        KafkaRequests requests,
        Messages messages,
        CancellationToken cancellation)
    {
        OffsetResetTarget target = _reset.Targets.Any(parsed.IsGiven)
            ? _reset.Target(parsed, TimeProvider.System, application, messages)
            : new OffsetResetTarget { Kind = OffsetResetKind.Earliest };
        if (target.File is { } file)
        {
            HashSet<TopicPartition> known = [.. inputs];
            file.WarnAboutUnused(
                (group, partition) => group != application ? "the group is not the --application-id"
                    : known.Contains(partition) ? null
                    : "the partition is not one of the --input-topics",
                messages);
            Dictionary<TopicPartition, long> named = file.Offsets.GetValueOrDefault(application) ?? [];
            inputs = [.. inputs.Where(named.ContainsKey)];
        }

        Dictionary<TopicPartition, CommittedPosition> committed =
            await CommittedOffsets.ReadAsync(requests, application, cancellation).ConfigureAwait(false);
        OffsetResetPlan plan = new(admin, messages);
        SortedDictionary<TopicPartition, long> offsets =
            await plan.MakeAsync(application, target, inputs, committed, cancellation).ConfigureAwait(false);
        OffsetResetTarget end = new() { Kind = OffsetResetKind.Latest };
        foreach ((TopicPartition partition, long offset) in await plan
            .MakeAsync(application, end, intermediate, committed, cancellation).ConfigureAwait(false))
        {
            offsets[partition] = offset;
        }

        return offsets;
    }

    private static async Task ChangeAsync(
        string application,
        SortedDictionary<TopicPartition, long> offsets,
        string[] deleted,
        KafkaAdmin admin,
        KafkaRequests requests,
        Messages messages,
        CancellationToken cancellation)
    {
        if (offsets.Count > 0)
        {
            await new GroupOffsetChange(admin, requests, messages, asJson: false)
                .CommitAsync(application, offsets, cancellation).ConfigureAwait(false);
        }

        if (deleted.Length > 0)
        {
            foreach (AdminResult result in await admin.DeleteTopicsAsync(deleted, cancellation).ConfigureAwait(false))
            {
                result.ThrowIfFailed();
            }
        }
    }

    private void Print(ParseResult parsed, SortedDictionary<TopicPartition, long> offsets, string[] deleted)
    {
        if (_cluster.IsJson(parsed))
        {
            Console.Out.WriteLine(JsonText.Of(json => Write(json, offsets, deleted)));
            return;
        }

        if (offsets.Count > 0)
        {
            Table table = new(("TOPIC", 15), ("PARTITION", 10), ("NEW-OFFSET", 0));
            foreach ((TopicPartition partition, long offset) in offsets)
            {
                table.Add(partition.Topic, $"{partition.Partition}", $"{offset}");
            }

            Console.Out.Write($"\n{table}");
        }

        string topics = deleted.Length == 0 ? "none" : string.Join(", ", deleted);
        string did = parsed.GetValue(_reset.DryRun) ? "Internal topics to delete" : "Deleted internal topics";
        Console.Out.WriteLine($"\n{did}: {topics}");
    }

    private static void Write(Utf8JsonWriter json, SortedDictionary<TopicPartition, long> offsets, string[] deleted)
    {
        json.WriteStartObject();
        json.WriteStartArray("offsets");
        foreach ((TopicPartition partition, long offset) in offsets)
        {
            json.WriteStartObject();
            json.WriteString("topic", partition.Topic);
            json.WriteNumber("partition", partition.Partition);
            json.WriteNumber("offset", offset);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("deletedTopics");
        Array.ForEach(deleted, json.WriteStringValue);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static HashSet<string> Words(ParseResult parsed, Option<string[]> option) =>
    [
        .. (parsed.GetValue(option) ?? []).SelectMany(static text =>
            text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
    ];

    private static TopicPartition[] PartitionsOf(IReadOnlyList<TopicDescription> topics, HashSet<string> names) =>
    [
        .. topics.Where(topic => names.Contains(topic.Name)).SelectMany(static topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index))),
    ];

    [GeneratedRegex(
        @"-(changelog|repartition|subscription-registration-topic|subscription-response-topic)$"
        + @"|-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic$",
        RegexOptions.CultureInvariant)]
    private static partial Regex InternalName();
}
