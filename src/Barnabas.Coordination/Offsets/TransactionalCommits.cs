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
        CommitCheck check = Validate(request, apiVersion);
        if (check.Error != ErrorCode.None)
        {
            return ForVersion(check.Error, apiVersion);
        }

        foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic in request.Topics)
        {
            ErrorCode unknown = Resolve(topic, apiVersion, topics, out string name, out Uuid id);
            var topicResult = new TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic { Name = name, TopicId = id };
            response.Topics.Add(topicResult);
            foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition in topic.Partitions)
            {
                ErrorCode outcome = unknown != ErrorCode.None ? unknown
                    : !topics.HasPartition(id, partition.PartitionIndex) ? ErrorCode.UnknownTopicOrPartition
                    : partition.CommittedMetadata?.Length > options.OffsetMetadataBytesMax
                        ? ErrorCode.OffsetMetadataTooLarge
                        : ErrorCode.None;
                topicResult.Partitions.Add(new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = (short)outcome,
                });
                if (outcome != ErrorCode.None)
                {
                    continue;
                }

                ErrorCode stale = check.Of(name, new TopicIdPartition(id, partition.PartitionIndex));
                if (stale != ErrorCode.None)
                {
                    records.Clear();
                    return ForVersion(stale, apiVersion);
                }

                CommittedOffset committed = Committed(partition, id, now);
                records.Add(GroupRecords.Offset(
                    request.GroupId, name, partition.PartitionIndex, committed, options.StoresTopicIds));
            }
        }

        counters.CountCommits(records.Count);
        return ErrorCode.None;
    }

    /// <summary>The same error for every partition.</summary>
    public static TxnOffsetCommitResponse Refusal(TxnOffsetCommitRequest request, short apiVersion, ErrorCode error)
    {
        ErrorCode reported = error == ErrorCode.CoordinatorLoadInProgress && apiVersion < FirstVersionWithLoadInProgress
            ? ErrorCode.CoordinatorNotAvailable
            : error;
        var response = new TxnOffsetCommitResponse();
        foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic in request.Topics)
        {
            var topicResult = new TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
            };
            response.Topics.Add(topicResult);
            foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition in topic.Partitions)
            {
                topicResult.Partitions.Add(new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = (short)reported,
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

    private CommitCheck Validate(TxnOffsetCommitRequest request, short apiVersion)
    {
        if (groups.TryFind(request.GroupId, out Group? group) && groups.IsReserved(group))
        {
            return new CommitCheck(ErrorCode.GroupIdNotFound);
        }

        return group?.CheckTransactionalCommit(request)
            ?? new CommitCheck(request.GenerationIdOrMemberEpoch < 0 ? ErrorCode.None
                : apiVersion >= FirstVersionWithTopicIds ? ErrorCode.GroupIdNotFound
                : ErrorCode.IllegalGeneration);
    }
}
