using Barnabas.Client;
using Barnabas.Kernel;
using static Barnabas.Cli.GroupColumns;

namespace Barnabas.Cli;

/// <summary>Prints what <c>share-groups --describe</c> shows of a group.</summary>
internal sealed class ShareGroupDescriber(KafkaAdmin admin, Messages messages, bool asJson, bool isVerbose)
{
    /// <summary>The start offset and the lag of each share partition.</summary>
    public async Task OffsetsAsync(string groupId, CancellationToken cancellation)
    {
        await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        ShareGroupOffset[] offsets =
        [
            .. (await admin.ListShareGroupOffsetsAsync(groupId, cancellation).ConfigureAwait(false))
                .OrderBy(static offset => offset.Partition, PartitionOrder.Instance),
        ];
        foreach (ShareGroupOffset offset in offsets.Where(static offset => offset.Error != ErrorCode.None))
        {
            messages.Warning($"The offset of partition {offset.Partition} is unknown: {offset.Error}");
        }

        if (asJson)
        {
            PrintArray(offsets, (json, offset) =>
            {
                json.WriteString("group", groupId);
                json.WriteString("topic", offset.Partition.Topic);
                json.WriteNumber("partition", offset.Partition.Partition);
                WriteNumber(json, "leaderEpoch", IfStarted(offset, offset.LeaderEpoch?.Value));
                WriteNumber(json, "startOffset", IfStarted(offset, offset.StartOffset.Value));
                WriteNumber(json, "lag", IfStarted(offset, offset.Lag));
            });
            return;
        }

        if (offsets.Length == 0)
        {
            Console.Out.WriteLine();
            TextOutput.WriteLine($"Share group '{groupId}' has no offset information.");
            return;
        }

        Table table = new([
            ("GROUP", 15), ("TOPIC", 15), ("PARTITION", 10), .. If(isVerbose, ("LEADER-EPOCH", 13)),
            ("START-OFFSET", 13), ("LAG", 0),
        ]);
        foreach (ShareGroupOffset offset in offsets)
        {
            table.Add([
                groupId, offset.Partition.Topic, Text(offset.Partition.Partition),
                .. If(isVerbose, Text(IfStarted(offset, offset.LeaderEpoch?.Value))),
                Text(IfStarted(offset, offset.StartOffset.Value)), Text(IfStarted(offset, offset.Lag)),
            ]);
        }

        Console.Out.Write($"\n{table}");
    }

    public async Task MembersAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        GroupMemberDescription[] members =
            [.. group.Members.OrderBy(static member => member.MemberId, StringComparer.Ordinal)];
        if (asJson)
        {
            PrintArray(members, (json, member) =>
            {
                json.WriteString("group", groupId);
                json.WriteString("consumerId", member.MemberId);
                json.WriteString("host", member.ClientHost);
                json.WriteString("clientId", member.ClientId);
                json.WriteNumber("epoch", member.Epoch);
                WritePartitions(json, "partitions", member.Assignment);
            });
            return;
        }

        Table table = new([
            ("GROUP", 15), ("CONSUMER-ID", 15), ("HOST", 15), ("CLIENT-ID", 15), ("#PARTITIONS", 12),
            .. If(isVerbose, ("MEMBER-EPOCH", 13)), ("ASSIGNMENT", 0),
        ]);
        foreach (GroupMemberDescription member in members)
        {
            table.Add([
                groupId, member.MemberId, member.ClientHost, member.ClientId, Text(member.Assignment.Count),
                .. If(isVerbose, Text(member.Epoch)), member.Assignment.Count == 0 ? "" : Assignment(member.Assignment),
            ]);
        }

        WarnIfEmpty(group);
        Console.Out.Write(members.Length == 0 ? "" : $"\n{table}");
    }

    public async Task StateAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await DescribeAsync(groupId, cancellation).ConfigureAwait(false);
        BrokerInfo coordinator = group.Coordinator!;
        if (asJson)
        {
            Print(json =>
            {
                json.WriteStartObject();
                json.WriteString("group", groupId);
                json.WriteString("state", group.State);
                json.WriteNumber("coordinator", coordinator.Id);
                json.WriteNumber("members", group.Members.Count);
                json.WriteNumber("groupEpoch", group.Epoch);
                json.WriteNumber("assignmentEpoch", group.TargetAssignmentEpoch);
                json.WriteEndObject();
            });
            return;
        }

        Table table = new([
            ("GROUP", 15), ("COORDINATOR (ID)", 25), ("STATE", 15),
            .. If(isVerbose, ("GROUP-EPOCH", 12), ("ASSIGNMENT-EPOCH", 17)), ("#MEMBERS", 0),
        ]);
        table.Add([
            groupId, $"{coordinator.Address}  ({coordinator.Id})", group.State,
            .. If(isVerbose, Text(group.Epoch), Text(group.TargetAssignmentEpoch)), Text(group.Members.Count),
        ]);
        WarnIfEmpty(group);
        Console.Out.Write($"\n{table}");
    }

    /// <summary>Nothing is known of a share partition before a member has fetched from it.</summary>
    private static long? IfStarted(ShareGroupOffset offset, long? number) =>
        offset is { Error: ErrorCode.None, StartOffset.Value: >= 0 } && number >= 0 ? number : null;

    private async Task<GroupDescription> DescribeAsync(string groupId, CancellationToken cancellation)
    {
        GroupDescription group = await admin.DescribeGroupAsync(groupId, cancellation).ConfigureAwait(false);
        return group.State == "Dead"
            ? throw new KafkaException(ErrorCode.GroupIdNotFound, $"Group {groupId} not found.")
            : group.Type != "share"
            ? throw new KafkaException(ErrorCode.GroupIdNotFound, $"Group {groupId} is not a share group.")
            : group;
    }

    private void WarnIfEmpty(GroupDescription group)
    {
        if (group.Members.Count == 0)
        {
            messages.Warning($"Share group '{group.GroupId}' has no active members.");
        }
    }
}
