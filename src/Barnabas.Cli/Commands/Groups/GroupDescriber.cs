using System.Globalization;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;
using static Barnabas.Cli.GroupColumns;

namespace Barnabas.Cli;

/// <summary>Prints what <c>consumer-groups --describe</c> shows of a group.</summary>
internal sealed class GroupDescriber(
    KafkaAdmin admin, KafkaRequests requests, Messages messages, bool asJson, bool isVerbose)
{
    private ClusterPartitions? _known;

    /// <summary>The committed offset and the lag of each partition, with the member that consumes it.</summary>
    public async Task OffsetsAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        SortedDictionary<TopicPartition, CommittedPosition> positions = new(PartitionOrder.Instance);
        foreach (GroupMemberDescription member in group.Members)
        {
            foreach (TopicPartition partition in member.Assignment)
            {
                positions[partition] = new CommittedPosition { Member = member };
            }
        }

        foreach ((TopicPartition partition, CommittedPosition committed) in
            await CommittedOffsets.ReadAsync(requests, groupId, cancellation).ConfigureAwait(false))
        {
            positions[partition] = committed with { Member = positions.GetValueOrDefault(partition)?.Member };
        }

        _known ??= await ClusterPartitions.ReadAsync(admin, cancellation).ConfigureAwait(false);
        IReadOnlyDictionary<TopicPartition, long> ends = await CommittedOffsets
            .EndsAsync(admin, _known, positions.Keys, cancellation).ConfigureAwait(false);
        if (asJson)
        {
            Print(json => WriteOffsets(json, group, positions, ends));
            return;
        }

        Table table = new([
            ("GROUP", 15), ("TOPIC", 15), ("PARTITION", 10),
            .. isVerbose ? [("LEADER-EPOCH", 15)] : Array.Empty<(string, int)>(),
            ("CURRENT-OFFSET", 15), ("LOG-END-OFFSET", 15), ("LAG", 15), ("CONSUMER-ID", 15), ("HOST", 15),
            ("CLIENT-ID", 0),
        ]);
        foreach ((TopicPartition partition, CommittedPosition position) in positions)
        {
            long? end = ends.TryGetValue(partition, out long known) ? known : null;
            table.Add([
                groupId, partition.Topic, Text(partition.Partition),
                .. isVerbose ? [Text(position.LeaderEpoch)] : Array.Empty<string>(),
                Text(position.Offset), Text(end), Text(position.LagTo(end)),
                position.Member?.MemberId ?? None, position.Member?.ClientHost ?? None,
                position.Member?.ClientId ?? None,
            ]);
        }

        PrintTable(table, group);
    }

    public async Task MembersAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        if (asJson)
        {
            Print(json => WriteMembers(json, group));
            return;
        }

        PrintTable(MembersTable(group, isVerbose), group);
    }

    internal static Table MembersTable(GroupDescription group, bool isVerbose)
    {
        bool hasStatic = group.Members.Any(static member => member.GroupInstanceId is not null);
        // While the group moves from the classic protocol to that of KIP-848.
        bool isMixed = isVerbose && group.Members.Any(static member => member.IsUpgraded == true)
            && group.Members.Any(static member => member.IsUpgraded == false);
        Table table = new([
            ("GROUP", 15), ("CONSUMER-ID", 15), .. If(hasStatic, ("GROUP-INSTANCE-ID", 17)), ("HOST", 15),
            ("CLIENT-ID", 15), ("#PARTITIONS", 15),
            .. If(
                isVerbose,
                ("CURRENT-EPOCH", 15), ("CURRENT-ASSIGNMENT", 20), ("TARGET-EPOCH", 15), ("TARGET-ASSIGNMENT", 20)),
            .. If(isMixed, ("UPGRADED", 0)),
        ]);
        foreach (GroupMemberDescription member in group.Members)
        {
            table.Add([
                group.GroupId, member.MemberId, .. If(hasStatic, member.GroupInstanceId ?? ""), member.ClientHost,
                member.ClientId, Text(member.Assignment.Count),
                .. If(
                    isVerbose,
                    Epoch(member.Epoch), Assignment(member.Assignment),
                    Epoch(group.TargetAssignmentEpoch), Assignment(member.TargetAssignment ?? [])),
                .. If(isMixed, member.IsUpgraded switch { true => "true", false => "false", null => None }),
            ]);
        }

        return table;
    }

    public async Task StateAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        FindCoordinatorRequest request = new() { CoordinatorKeys = [groupId] };
        FindCoordinatorResponse response = await requests.SendToAnyAsync<FindCoordinatorResponse>(
            request, cancellation).ConfigureAwait(false);
        FindCoordinatorResponse.Coordinator coordinator = response.Coordinators[0];
        if (asJson)
        {
            Print(json =>
            {
                json.WriteStartObject();
                json.WriteString("group", groupId);
                json.WriteString("state", group.State);
                json.WriteString("assignmentStrategy", group.Protocol);
                json.WriteNumber("coordinator", coordinator.NodeId);
                json.WriteNumber("members", group.Members.Count);
                WriteNumber(json, "groupEpoch", Known(group.Epoch));
                WriteNumber(json, "targetAssignmentEpoch", Known(group.TargetAssignmentEpoch));
                json.WriteString("lastRebalance", Time(group));
                json.WriteString("lastRebalanceReason", group.LastRebalanceReason);
                json.WriteEndObject();
            });
            return;
        }

        string address = $"{coordinator.Host}:{coordinator.Port}  ({coordinator.NodeId})";
        PrintTable(StateTable(group, address, isVerbose), group);
    }

    /// <summary>The last rebalance, if the coordinator reports it, follows the columns of Kafka.</summary>
    internal static Table StateTable(GroupDescription group, string coordinator, bool isVerbose)
    {
        bool hasReason = isVerbose && group.LastRebalanceReason is not null;
        Table table = new([
            ("GROUP", 15), ("COORDINATOR (ID)", 25), ("ASSIGNMENT-STRATEGY", 20), ("STATE", 20),
            .. If(isVerbose, ("GROUP-EPOCH", 15), ("TARGET-ASSIGNMENT-EPOCH", 25)),
            ("#MEMBERS", hasReason ? 10 : 0),
            .. If(hasReason, ("LAST-REBALANCE", 25), ("REASON", 0)),
        ]);
        table.Add([
            group.GroupId, coordinator, group.Protocol.Length == 0 ? None : group.Protocol, group.State,
            .. If(isVerbose, Epoch(group.Epoch), Epoch(group.TargetAssignmentEpoch)),
            Text(group.Members.Count),
            .. If(hasReason, Time(group) ?? None, group.LastRebalanceReason!),
        ]);
        return table;
    }

    private async Task<GroupDescription> DescribeAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await admin.DescribeGroupAsync(groupId, cancellation).ConfigureAwait(false);
        return group.State == "Dead"
            ? throw new KafkaException(ErrorCode.GroupIdNotFound, $"Group {groupId} not found.")
            : group;
    }

    private void PrintTable(Table table, GroupDescription group)
    {
        if (NoteOn(group) is { } note)
        {
            messages.Warning(note);
        }

        Console.Out.Write($"\n{table}");
    }

    /// <summary>Why the description of a group is short, or soon out of date; null if it is neither.</summary>
    internal static string? NoteOn(GroupDescription group) => group.State switch
    {
        "PreparingRebalance" or "CompletingRebalance" or "Assigning" or "Reconciling" =>
            $"Warning: Consumer group '{group.GroupId}' is rebalancing.",
        _ => group.Members.Count == 0 ? $"Consumer group '{group.GroupId}' has no active members." : null,
    };

    /// <summary>In UTC, as in <c>2026-01-31T12:00:00Z</c>.</summary>
    private static string? Time(GroupDescription group) =>
        group.LastRebalanceTime?.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Classic groups have no epochs.</summary>
    private static long? Known(int epoch) => epoch < 0 ? null : epoch;

    private static string Epoch(int epoch) => Text(Known(epoch));

    private static void WriteOffsets(
        Utf8JsonWriter json,
        GroupDescription group,
        SortedDictionary<TopicPartition, CommittedPosition> positions,
        IReadOnlyDictionary<TopicPartition, long> ends)
    {
        json.WriteStartArray();
        foreach ((TopicPartition partition, CommittedPosition position) in positions)
        {
            long? end = ends.TryGetValue(partition, out long known) ? known : null;
            json.WriteStartObject();
            json.WriteString("group", group.GroupId);
            json.WriteString("topic", partition.Topic);
            json.WriteNumber("partition", partition.Partition);
            WriteNumber(json, "currentOffset", position.Offset);
            WriteNumber(json, "logEndOffset", end);
            WriteNumber(json, "lag", position.LagTo(end));
            json.WriteString("consumerId", position.Member?.MemberId);
            json.WriteString("host", position.Member?.ClientHost);
            json.WriteString("clientId", position.Member?.ClientId);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteMembers(Utf8JsonWriter json, GroupDescription group)
    {
        json.WriteStartArray();
        foreach (GroupMemberDescription member in group.Members)
        {
            json.WriteStartObject();
            json.WriteString("group", group.GroupId);
            json.WriteString("consumerId", member.MemberId);
            json.WriteString("groupInstanceId", member.GroupInstanceId);
            json.WriteString("host", member.ClientHost);
            json.WriteString("clientId", member.ClientId);
            WritePartitions(json, "partitions", member.Assignment);
            if (member.TargetAssignment is { } target)
            {
                json.WriteNumber("epoch", member.Epoch);
                json.WriteNumber("targetEpoch", group.TargetAssignmentEpoch);
                WritePartitions(json, "targetPartitions", target);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
