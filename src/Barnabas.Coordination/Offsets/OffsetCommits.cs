using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// OffsetCommit, versions 2 to 10. Members send their id and generation. For a group without members, anyone can commit
/// with generation -1 (simple consumers, administrators).
/// </summary>
internal sealed class OffsetCommits(
    GroupDirectory groups,
    OffsetStore offsets,
    TransactionalOffsets transactional,
    Rebalances rebalances,
    GroupCoordinatorOptions options,
    GroupCounters counters)
{
    private const short FirstVersionWithGroupIdNotFound = 9;
    private const short FirstVersionWithTopicIds = 10;
    private const long DefaultRetention = -1;

    private readonly OffsetRecords _records = new(options.StoresTopicIds);
    private readonly ReusedText _metadata = new();

    /// <summary>The error of the current topic in the request; without one, its name and id.</summary>
    public static ErrorCode Resolve(
        OffsetCommitRequestReader request, short apiVersion, ICoordinatorTopics topics, out string name, out Uuid id)
    {
        if (apiVersion >= FirstVersionWithTopicIds)
        {
            id = request.TopicId;
            bool isKnown = topics.TryGetName(id, out string? found);
            name = found ?? "";
            return isKnown ? ErrorCode.None : ErrorCode.UnknownTopicId;
        }

        bool exists = topics.TryFind(request.TopicName, out string? known, out id);
        name = known ?? "";
        return exists ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition;
    }

    /// <summary>
    /// Handles the partitions that have no result yet. An error concerns all of them, and nothing is written. Otherwise
    /// a partition can have a result of its own, and the returned records are for the others. They are valid until the
    /// next commit.
    /// </summary>
    public ErrorCode Commit(
        MemberClaim claim,
        short apiVersion,
        OffsetCommitRequestReader request,
        ICoordinatorTopics topics,
        Span<ErrorCode> outcomes,
        CoordinatorTime now,
        out IReadOnlyList<CoordinatorRecord> records)
    {
        _records.Clear();
        records = _records;
        CommitCheck check = Validate(claim, apiVersion, now, out Group? group);
        if (check.Error != ErrorCode.None)
        {
            return check.Error;
        }

        string groupId = group?.Id ?? new string(claim.GroupId);
        int at = 0;
        while (request.MoveNextTopic())
        {
            // The topic may have been deleted since the results were determined; then its offsets are not needed.
            ErrorCode gone = Resolve(request, apiVersion, topics, out string topic, out Uuid topicId);
            for (; request.MoveNextPartition(); at++)
            {
                if (outcomes[at] != ErrorCode.None)
                {
                    continue;
                }

                ErrorCode stale = check.Of(topic, new TopicIdPartition(topicId, request.PartitionIndex));
                if (stale != ErrorCode.None)
                {
                    _records.Clear();
                    return stale;
                }

                outcomes[at] = gone == ErrorCode.None ? Add(groupId, topic, topicId, request, now) : gone;
            }
        }

        _metadata.Trim();
        counters.CountCommits(_records.Count);
        return ErrorCode.None;
    }

    /// <summary>OffsetDelete: deletes offsets of topics to which no member subscribes (KIP-496).</summary>
    public ErrorCode Delete(
        OffsetDeleteRequest request,
        OffsetDeleteResponse response,
        List<CoordinatorRecord> records,
        ICoordinatorTopics topics)
    {
        if (!groups.TryFind(request.GroupId, out Group? group))
        {
            return ErrorCode.GroupIdNotFound;
        }

        ErrorCode refused = groups.IsReserved(group) ? ErrorCode.NonEmptyGroup : group.CheckOffsetDelete();
        if (refused != ErrorCode.None)
        {
            return refused;
        }

        foreach (OffsetDeleteRequest.OffsetDeleteRequestTopic topic in request.Topics)
        {
            bool isSubscribed = group.IsSubscribedTo(topic.Name);
            bool isTopic = topics.TryGetId(topic.Name, out Uuid id);
            var topicResult = new OffsetDeleteResponse.OffsetDeleteResponseTopic { Name = topic.Name };
            response.Topics.Add(topicResult);
            foreach (OffsetDeleteRequest.OffsetDeleteRequestPartition partition in topic.Partitions)
            {
                ErrorCode error = !isTopic || !topics.HasPartition(id, partition.PartitionIndex)
                    ? ErrorCode.UnknownTopicOrPartition
                    : isSubscribed ? ErrorCode.GroupSubscribedToTopic : ErrorCode.None;
                topicResult.Partitions.Add(new OffsetDeleteResponse.OffsetDeleteResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = (short)error,
                });
                if (error == ErrorCode.None
                    && (offsets.Find(request.GroupId, topic.Name, partition.PartitionIndex) is not null
                        || transactional.IsPending(request.GroupId, topic.Name, partition.PartitionIndex)))
                {
                    records.Add(
                        GroupRecords.OffsetTombstone(request.GroupId, topic.Name, partition.PartitionIndex));
                }
            }
        }

        counters.CountDeletions(records.Count);
        return ErrorCode.None;
    }

    private ErrorCode Add(
        string groupId, string topic, Uuid topicId, OffsetCommitRequestReader request, CoordinatorTime now)
    {
        _metadata.Set(request.CommittedMetadata);
        if (_metadata.Text.Length > options.OffsetMetadataBytesMax)
        {
            return ErrorCode.OffsetMetadataTooLarge;
        }

        // Most consumers always send the same metadata, so the string is reused.
        CommittedOffset? before = offsets.Find(groupId, topic, request.PartitionIndex);
        string? metadata = before?.Metadata;
        var committed = new CommittedOffset(
            -1,
            request.CommittedOffset,
            request.CommittedLeaderEpoch,
            _metadata.Text.SequenceEqual(metadata) ? metadata ?? "" : new string(_metadata.Text),
            now.UnixMilliseconds,
            OffsetTerms.Of(
                topicId,
                request.RetentionTimeMs == DefaultRetention ? null : now.UnixMilliseconds + request.RetentionTimeMs,
                before?.Terms));
        _records.Add(groupId, topic, request.PartitionIndex, committed);
        return ErrorCode.None;
    }

    private CommitCheck Validate(MemberClaim claim, short apiVersion, CoordinatorTime now, out Group? group)
    {
        if (groups.TryFind(claim.GroupId, out group) && groups.IsReserved(group))
        {
            return new CommitCheck(ErrorCode.GroupIdNotFound);
        }

        if (group is null)
        {
            // Without membership the group comes into being with its first offset.
            return new CommitCheck(claim.Generation < 0 ? ErrorCode.None
                : apiVersion >= FirstVersionWithGroupIdNotFound ? ErrorCode.GroupIdNotFound
                : ErrorCode.IllegalGeneration);
        }

        CommitCheck check = group.CheckCommit(claim, apiVersion);
        if (check.Error == ErrorCode.None
            && group is ClassicGroup classic
            && classic.TryGetMember(claim.MemberId, out ClassicMember? member))
        {
            // With the classic protocol, a commit also counts as a heartbeat.
            rebalances.ArmSession(classic, member, now);
        }

        return check;
    }
}
