using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// What administrators do to a share group without members: AlterShareGroupOffsets, DeleteShareGroupOffsets and
/// DeleteGroups. Each method returns null unless the request is refused, and a change that is to be sent when the
/// records are committed, unless there is nothing to change.
/// </summary>
internal sealed class ShareOffsets(GroupDirectory groups, ICoordinatorTopics topics, ShareStateChanges changes)
{
    private const string NoSuchPartition = "This server does not host this topic-partition.";

    /// <summary>Clients retry this error.</summary>
    public static GroupRefusal Busy { get; } =
        new(ErrorCode.CoordinatorLoadInProgress, "The offsets of the group are being changed.");

    /// <summary>Sets start offsets, and forgets all deliveries. Creates the group if there is none.</summary>
    public GroupRefusal? Alter(
        AlterShareGroupOffsetsRequest request,
        AlterShareGroupOffsetsResponse response,
        List<CoordinatorRecord> records,
        out ShareStateChange? change)
    {
        change = null;
        GroupRefusal? refusal = HeartbeatRules.FindGroup(
            groups, request.GroupId, joins: true, static id => new ShareGroup(id), records, out ShareGroup group);
        if ((refusal ??= CheckUnused(group)) is not null)
        {
            return refusal;
        }

        // I-101: a new state epoch fences leaders that still have the old state.
        int epoch = checked(group.Epoch + 1);
        var planned = new ShareStateChange(changes, group.Id, epoch) { IsRequested = true };
        foreach (AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic topic in request.Topics)
        {
            response.Responses.Add(Plan(topic, planned));
        }

        if (planned.Topics.Count > 0)
        {
            records.Add(group.EpochRecord(epoch, group.MetadataHash));
            records.Add(group.AssignmentEpochRecord(epoch, assignedAtMs: 0));
            change = changes.Begin(group, planned, records);
        }

        return null;
    }

    /// <summary>Deletes the state of topics, which the group then reads as if they were new to it.</summary>
    public GroupRefusal? Delete(
        DeleteShareGroupOffsetsRequest request,
        DeleteShareGroupOffsetsResponse response,
        List<CoordinatorRecord> records,
        out ShareStateChange? change)
    {
        change = null;
        if (!groups.TryFind(request.GroupId, out ShareGroup? group))
        {
            return new GroupRefusal(ErrorCode.GroupIdNotFound, groups.WhyNotFound(request.GroupId, GroupKind.Share));
        }

        if (CheckUnused(group) is { } refusal)
        {
            return refusal;
        }

        var deleted = new HashSet<Uuid>();
        foreach (string name in request.Topics.Select(static topic => topic.TopicName))
        {
            bool exists = topics.TryGetId(name, out Uuid topicId);
            bool hasState = exists && group.Topics.NameOf(topicId) is not null;
            response.Responses.Add(new()
            {
                TopicName = name,
                TopicId = hasState ? topicId : Uuid.Zero,
                ErrorCode = (short)(hasState ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition),
                ErrorMessage = hasState ? null : exists ? "There is no offset information to delete." : NoSuchPartition,
            });
            if (hasState)
            {
                deleted.Add(topicId);
            }
        }

        change = deleted.Count > 0 ? changes.Delete(group, deleted, records) : null;
        return null;
    }

    /// <summary>Deletes all state of a group, which must be done before the group itself is deleted.</summary>
    public GroupRefusal? DeleteAll(ShareGroup group, List<CoordinatorRecord> records, out ShareStateChange? change)
    {
        GroupRefusal? refusal = CheckUnused(group);
        change = refusal is null ? changes.Delete(group, group.Topics.TopicIds, records) : null;
        return refusal;
    }

    private GroupRefusal? CheckUnused(ShareGroup group) =>
        !group.IsEmpty || groups.IsReserved(group) ? new(ErrorCode.NonEmptyGroup, "The group is not empty.")
        : changes.Running(group.Id) is not null ? Busy
        : null;

    private AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic Plan(
        AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic topic, ShareStateChange change)
    {
        bool exists = topics.TryGetId(topic.TopicName, out Uuid topicId);
        var topicResult = new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic
        {
            TopicName = topic.TopicName,
            TopicId = topicId,
        };
        foreach (AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition partition in topic.Partitions)
        {
            (ErrorCode error, string? message) =
                !exists || !topics.HasPartition(topicId, partition.PartitionIndex)
                    ? (ErrorCode.UnknownTopicOrPartition, NoSuchPartition)
                : partition.StartOffset < -1 ? (ErrorCode.InvalidRequest, "The start offset cannot be less than -1.")
                : (ErrorCode.None, null);
            topicResult.Partitions.Add(
                new() { PartitionIndex = partition.PartitionIndex, ErrorCode = (short)error, ErrorMessage = message });
            if (error == ErrorCode.None)
            {
                change.Topics.TryAdd(topicId, new ShareStateChange.Topic(topic.TopicName));
                change.Topics[topicId].StartOffsets[partition.PartitionIndex] = partition.StartOffset;
            }
        }

        return topicResult;
    }
}
