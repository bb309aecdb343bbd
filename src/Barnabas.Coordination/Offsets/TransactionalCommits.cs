using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// TxnOffsetCommit, versions 0 to 6: offsets that become effective when the transaction is committed (KIP-98). From
/// version 3 the request contains the consumer's generation (KIP-447).
/// </summary>
internal sealed class TransactionalCommits(
    GroupDirectory groups, GroupCoordinatorOptions options, GroupCounters counters)
{
    private const short FirstVersionWithTopicIds = 6;

    /// <summary>Older producers treat COORDINATOR_LOAD_IN_PROGRESS as fatal (KAFKA-7296).</summary>
    private const short FirstVersionWithLoadInProgress = 2;

    /// <summary>
    /// Handles each partition. An error concerns all of them, and nothing is written; otherwise the response contains a
    /// result per partition.
    /// </summary>
    public ErrorCode Commit(
        TxnOffsetCommitRequest request,
        short apiVersion,
        ICoordinatorTopics topics,
        CoordinatorTime now,
        TxnOffsetCommitResponse response,
        List<CoordinatorRecord> records)
    {
        ErrorCode error = Validate(request, apiVersion, out ConsumerMember? late);
        if (error != ErrorCode.None)
        {
            return ForVersion(error, apiVersion);
        }

        foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic in request.Topics)
        {
            ErrorCode unknown = Resolve(topic, apiVersion, topics, out string name, out Uuid id);
            var answered = new TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic { Name = name, TopicId = id };
            response.Topics.Add(answered);
            foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition in topic.Partitions)
            {
                ErrorCode outcome = unknown != ErrorCode.None ? unknown
                    : !topics.HasPartition(id, partition.PartitionIndex) ? ErrorCode.UnknownTopicOrPartition
                    : partition.CommittedMetadata?.Length > options.OffsetMetadataBytesMax
                        ? ErrorCode.OffsetMetadataTooLarge
                        : ErrorCode.None;
                answered.Partitions.Add(new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = (short)outcome,
                });
                if (outcome == ErrorCode.None
                    && late is not null
                    && !ConsumerCommitRules.MayCommit(
                        late, request.GenerationIdOrMemberEpoch, new TopicIdPartition(id, partition.PartitionIndex)))
                {
                    records.Clear();
                    return ForVersion(ConsumerCommitRules.Stale(late), apiVersion);
                }

                if (outcome == ErrorCode.None)
                {
                    records.Add(GroupRecords.Offset(
                        request.GroupId,
                        name,
                        partition.PartitionIndex,
                        Committed(partition, id, now),
                        options.StoresTopicIds));
                }
            }
        }

        counters.CountCommits(records.Count);
        return ErrorCode.None;
    }

    /// <summary>The same error for every partition.</summary>
    public static TxnOffsetCommitResponse Refusal(TxnOffsetCommitRequest request, short apiVersion, ErrorCode error)
    {
        ErrorCode told = error == ErrorCode.CoordinatorLoadInProgress && apiVersion < FirstVersionWithLoadInProgress
            ? ErrorCode.CoordinatorNotAvailable
            : error;
        var response = new TxnOffsetCommitResponse();
        foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic in request.Topics)
        {
            var answered = new TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
            };
            response.Topics.Add(answered);
            foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition in topic.Partitions)
            {
                answered.Partitions.Add(new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = (short)told,
                });
            }
        }

        return response;
    }

    /// <summary>Producers before version 6 do not know of member epochs.</summary>
    private static ErrorCode ForVersion(ErrorCode error, short apiVersion) =>
        error == ErrorCode.StaleMemberEpoch && apiVersion < FirstVersionWithTopicIds
            ? ErrorCode.IllegalGeneration
            : error;

    private static CommittedOffset Committed(
        TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition, Uuid topicId, CoordinatorTime now) => new(
            -1,
            partition.CommittedOffset,
            partition.CommittedLeaderEpoch,
            partition.CommittedMetadata ?? "",
            now.UnixMilliseconds,
            new OffsetTerms(topicId, ExpireTimestampMs: null));

    private static ErrorCode Resolve(
        TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic,
        short apiVersion,
        ICoordinatorTopics topics,
        out string name,
        out Uuid id)
    {
        if (apiVersion >= FirstVersionWithTopicIds)
        {
            id = topic.TopicId;
            bool isKnown = topics.TryGetName(id, out string? found);
            name = found ?? "";
            return isKnown ? ErrorCode.None : ErrorCode.UnknownTopicId;
        }

        name = topic.Name;
        return topics.TryGetId(name, out id) ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition;
    }

    /// <summary>
    /// Like a plain commit, except for old producers, which do not send a member id. During a rebalance the current
    /// generation can still commit, because the transaction decides whether the offsets become effective.
    /// </summary>
    private ErrorCode Validate(TxnOffsetCommitRequest request, short apiVersion, out ConsumerMember? late)
    {
        late = null;
        int generation = request.GenerationIdOrMemberEpoch;
        if (groups.Reserved.Contains(request.GroupId))
        {
            return ErrorCode.GroupIdNotFound;
        }

        if (!groups.TryFind(request.GroupId, out Group? found))
        {
            return generation < 0 ? ErrorCode.None
                : apiVersion >= FirstVersionWithTopicIds ? ErrorCode.GroupIdNotFound
                : ErrorCode.IllegalGeneration;
        }

        if (found is ConsumerGroup consumers)
        {
            return ConsumerCommitRules.CheckTransactionalCommit(consumers, request, out late);
        }

        var group = (ClassicGroup)found;

        bool isMember = generation >= 0 || request.MemberId.Length > 0 || request.GroupInstanceId is not null;
        if (!isMember || (generation < 0 && group.Is(ClassicGroupState.Empty)))
        {
            return ErrorCode.None;
        }

        ErrorCode error = group.Validate(request.MemberId, request.GroupInstanceId);
        return error != ErrorCode.None || generation == group.Generation ? error : ErrorCode.IllegalGeneration;
    }
}
