using System.Globalization;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Kernel;
using static Barnabas.Cli.GroupColumns;

namespace Barnabas.Cli;

/// <summary>Prints what <c>streams-groups --describe</c> shows of a group.</summary>
internal sealed class StreamsGroupDescriber(
    KafkaAdmin admin, KafkaRequests requests, Messages messages, bool asJson, bool isVerbose)
{
    private ClusterPartitions? _known;

    /// <summary>The lag of each input partition. Kafka's tool shows none for a group without members.</summary>
    public async Task OffsetsAsync(GroupDescription group, CancellationToken cancellation)
    {
        List<Position> positions = await PositionsAsync(group, cancellation).ConfigureAwait(false);
        if (asJson)
        {
            PrintArray(positions, (json, position) =>
            {
                json.WriteString("group", group.GroupId);
                json.WriteString("topic", position.Partition.Topic);
                json.WriteNumber("partition", position.Partition.Partition);
                WriteNumber(json, "currentOffset", position.Committed?.Offset);
                WriteNumber(json, "leaderEpoch", position.Committed?.LeaderEpoch);
                WriteNumber(json, "logEndOffset", position.End);
                WriteNumber(json, "lag", position.Lag);
            });
            return;
        }

        Table table = new([
            ("GROUP", 15), ("TOPIC", 15), ("PARTITION", 10),
            .. If(isVerbose, ("CURRENT-OFFSET", 15), ("LEADER-EPOCH", 15), ("LOG-END-OFFSET", 15)), ("OFFSET-LAG", 0),
        ]);
        foreach ((TopicPartition partition, CommittedPosition? committed, long? end, long? lag) in positions)
        {
            table.Add([
                group.GroupId, partition.Topic, Text(partition.Partition),
                .. If(isVerbose, Text(committed?.Offset), Text(committed?.LeaderEpoch), Text(end)), Text(lag),
            ]);
        }

        PrintTable(table, group);
    }

    public void Members(GroupDescription group)
    {
        if (asJson)
        {
            PrintArray(group.Members, (json, member) => WriteMember(json, group, member));
            return;
        }

        Table table = new([
            ("GROUP", 15), .. If(isVerbose, ("TARGET-ASSIGNMENT-EPOCH", 25), ("TOPOLOGY-EPOCH", 14)), ("MEMBER", 15),
            .. If(isVerbose, ("MEMBER-PROTOCOL", 15), ("MEMBER-EPOCH", 15)), ("PROCESS", 15), ("CLIENT-ID", 15),
            ("ASSIGNMENTS", 0),
        ]);
        foreach (GroupMemberDescription member in group.Members)
        {
            StreamsMemberDescription streams = member.Streams!;
            table.Add([
                group.GroupId, .. If(isVerbose, Text(group.TargetAssignmentEpoch), Text(group.TopologyEpoch)),
                member.MemberId, .. If(isVerbose, "streams", Text(member.Epoch)), streams.ProcessId, member.ClientId,
                Listed("", streams.Tasks) + (isVerbose ? Listed("TARGET-", streams.TargetTasks) : ""),
            ]);
        }

        PrintTable(table, group);
    }

    /// <summary>The last rebalance, if the coordinator reports it, follows the columns of Kafka.</summary>
    public void State(GroupDescription group)
    {
        BrokerInfo coordinator = group.Coordinator!;
        string? time = group.LastRebalanceTime?.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        if (asJson)
        {
            Print(json =>
            {
                json.WriteStartObject();
                json.WriteString("group", group.GroupId);
                json.WriteString("state", group.State);
                json.WriteString("notReadyReason", group.NotReadyReason);
                json.WriteString("assignor", group.Protocol);
                json.WriteNumber("coordinator", coordinator.Id);
                json.WriteNumber("members", group.Members.Count);
                json.WriteNumber("groupEpoch", group.Epoch);
                json.WriteNumber("targetAssignmentEpoch", group.TargetAssignmentEpoch);
                json.WriteString("lastRebalance", time);
                json.WriteString("lastRebalanceReason", group.LastRebalanceReason);
                json.WriteEndObject();
            });
            return;
        }

        bool hasReason = isVerbose && group.LastRebalanceReason is not null;
        Table table = new([
            ("GROUP", 15), ("COORDINATOR (ID)", 25), ("ASSIGNOR", 15), ("STATE", 25),
            .. If(isVerbose, ("GROUP-EPOCH", 15), ("TARGET-ASSIGNMENT-EPOCH", 25)), ("#MEMBERS", 10),
            .. If(hasReason, ("LAST-REBALANCE", 25), ("REASON", 0)),
        ]);
        table.Add([
            group.GroupId, $"{coordinator.Address} ({coordinator.Id})", group.Protocol, group.State,
            .. If(isVerbose, Text(group.Epoch), Text(group.TargetAssignmentEpoch)), Text(group.Members.Count),
            .. If(hasReason, time ?? None, group.LastRebalanceReason!),
        ]);
        PrintTable(table, group);
    }

    /// <summary>What the coordinator knows. Kafka's tool shows the processors, which only a plugin stores.</summary>
    public void Topology(GroupDescription group)
    {
        (string Subtopology, string Role, string Topic)[] rows =
        [
            .. group.Subtopologies.SelectMany(static subtopology =>
                Rows(subtopology, "source", subtopology.SourceTopics)
                    .Concat(Rows(subtopology, "repartition-source", subtopology.RepartitionSourceTopics))
                    .Concat(Rows(subtopology, "repartition-sink", subtopology.RepartitionSinkTopics))
                    .Concat(Rows(subtopology, "changelog", subtopology.ChangelogTopics))),
        ];
        if (asJson)
        {
            PrintArray(rows, (json, row) =>
            {
                json.WriteString("group", group.GroupId);
                json.WriteString("subtopology", row.Subtopology);
                json.WriteString("role", row.Role);
                json.WriteString("topic", row.Topic);
            });
            return;
        }

        Table table = new(("GROUP", 15), ("SUBTOPOLOGY", 15), ("ROLE", 20), ("TOPIC", 0));
        Array.ForEach(rows, row => table.Add(group.GroupId, row.Subtopology, row.Role, row.Topic));
        PrintTable(table, group);

        static IEnumerable<(string, string, string)> Rows(
            StreamsSubtopologyDescription of, string role, IReadOnlyList<string> topics) =>
            topics.Select(topic => (of.SubtopologyId, role, topic));
    }

    private async Task<List<Position>> PositionsAsync(GroupDescription group, CancellationToken cancellation)
    {
        ClusterPartitions known =
            _known ??= await ClusterPartitions.ReadAsync(admin, cancellation).ConfigureAwait(false);
        List<TopicPartition> partitions = known.Select(StreamsApplications.InputsOf(group)
            .Where(topic => known.Exists(new TopicPartition(topic, 0)))
            .ToDictionary(static topic => topic, static HashSet<int>? (_) => null));
        Dictionary<TopicPartition, CommittedPosition> committed =
            await CommittedOffsets.ReadAsync(requests, group.GroupId, cancellation).ConfigureAwait(false);
        IReadOnlyDictionary<TopicPartition, long> ends =
            await CommittedOffsets.EndsAsync(admin, known, partitions, cancellation).ConfigureAwait(false);

        // Without a committed offset, an application begins with the first record.
        OffsetLookup starts = await admin.LookUpOffsetsAsync(
            ends.Keys.Where(partition => committed.GetValueOrDefault(partition)?.Offset is null)
                .ToDictionary(static partition => partition, static _ => OffsetSpec.Earliest),
            cancellation).ConfigureAwait(false);
        return
        [
            .. from partition in partitions.Order(PartitionOrder.Instance)
               let position = committed.GetValueOrDefault(partition)
               let end = ends.TryGetValue(partition, out long found) ? found : (long?)null
               let start = position?.Offset
                   ?? (starts.Found.TryGetValue(partition, out ListedOffset first) ? first.Offset?.Value : null)
               select new Position(partition, position, end, end - start),
        ];
    }

    private void PrintTable(Table table, GroupDescription group)
    {
        if (group.Members.Count == 0)
        {
            messages.Warning($"Streams group '{group.GroupId}' has no active members.");
        }
        else if (group.NotReadyReason is { } reason)
        {
            messages.Warning($"Streams group '{group.GroupId}' is not ready: {reason}");
        }

        Console.Out.Write(table);
    }

    /// <summary>As <c>ACTIVE: 0:[0,1]; 1:[2]; STANDBY: 0:[2]; </c>.</summary>
    private static string Listed(string prefix, StreamsTasks tasks) => string.Concat(Roles(tasks)
        .Where(static role => role.Tasks.Count > 0)
        .Select(role => $"{prefix}{role.Name.ToUpperInvariant()}: " + string.Concat(role.Tasks
            .GroupBy(static task => task.SubtopologyId, static task => task.Partition)
            .Select(static subtopology => $"{subtopology.Key}:[{string.Join(',', subtopology)}]; "))));

    private static (string Name, IReadOnlyList<StreamsTaskId> Tasks)[] Roles(StreamsTasks tasks) =>
        [("active", tasks.Active), ("standby", tasks.Standby), ("warmup", tasks.Warmup)];

    private static void WriteMember(Utf8JsonWriter json, GroupDescription group, GroupMemberDescription member)
    {
        StreamsMemberDescription streams = member.Streams!;
        json.WriteString("group", group.GroupId);
        json.WriteString("memberId", member.MemberId);
        json.WriteString("groupInstanceId", member.GroupInstanceId);
        json.WriteString("processId", streams.ProcessId);
        json.WriteString("host", member.ClientHost);
        json.WriteString("clientId", member.ClientId);
        json.WriteString("endpoint", streams.Endpoint);
        json.WriteNumber("epoch", member.Epoch);
        json.WriteNumber("targetEpoch", group.TargetAssignmentEpoch);
        json.WriteNumber("topologyEpoch", streams.TopologyEpoch);
        WriteTasks(json, "tasks", streams.Tasks);
        WriteTasks(json, "targetTasks", streams.TargetTasks);
    }

    private static void WriteTasks(Utf8JsonWriter json, string name, StreamsTasks tasks)
    {
        json.WriteStartObject(name);
        foreach ((string role, IReadOnlyList<StreamsTaskId> ofRole) in Roles(tasks))
        {
            json.WriteStartArray(role);
            foreach (StreamsTaskId task in ofRole)
            {
                json.WriteStringValue($"{task.SubtopologyId}_{task.Partition}");
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private sealed record Position(TopicPartition Partition, CommittedPosition? Committed, long? End, long? Lag);
}
