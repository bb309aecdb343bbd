using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// OffsetFetch for one group. Without a list of topics, all offsets of the group are returned (from version 2). An
/// offset that belongs to an earlier topic of the same name is ignored.
/// </summary>
internal sealed class OffsetFetches(
    GroupDirectory groups,
    OffsetStore offsets,
    TransactionalOffsets transactional,
    DroppedOffsets dropped,
    ICoordinatorTopics topics)
{
    private const long NoOffset = -1;

    /// <summary>The log offset of the last tombstone that has removed a committed or pending offset.</summary>
    private long _lastRemoval = -1;

    /// <summary>Before a tombstone is applied.</summary>
    public void OnTombstone(Offset recordOffset, string groupId, string topic, int partition)
    {
        if (offsets.Find(groupId, topic, partition) is not null || transactional.IsPending(groupId, topic, partition))
        {
            _lastRemoval = recordOffset.Value;
        }
    }

    /// <summary>
    /// True if no record after the snapshot has changed what was just read from the latest state. A missing offset may
    /// have been added and removed since, so that any later removal makes it uncertain.
    /// </summary>
    /// <param name="isAll">The response also says that the group has no other offsets.</param>
    public bool AreSettled(
        string groupId, List<OffsetFetchResponse.OffsetFetchResponseTopics> read, bool isAll, long committed)
    {
        bool hasRemovals = _lastRemoval >= committed;
        if ((isAll && hasRemovals) || (groups.Find(groupId) is null) != (groups.Find(groupId, committed) is null))
        {
            return false;
        }

        foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in read)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartitions partition in topic.Partitions)
            {
                long? latest = offsets.Find(groupId, topic.Name, partition.PartitionIndex)?.RecordOffset;
                long? safe = offsets.Find(groupId, topic.Name, partition.PartitionIndex, committed)?.RecordOffset;
                if (latest != safe || (latest is null && hasRemovals))
                {
                    return false;
                }
            }
        }

        return true;
    }

    /// <param name="epoch">
    /// The snapshot to read: the committed state, or the latest if the response waits until that is committed.
    /// </param>
    /// <param name="requireStable">
    /// KIP-447: returns UNSTABLE_OFFSET_COMMIT for offsets that an open transaction may change.
    /// </param>
    /// <param name="all">Where to continue if the request does not name topics; otherwise null.</param>
    public OffsetFetchResponse.OffsetFetchResponseGroup Fetch(
        OffsetFetchRequest.OffsetFetchRequestGroup request, bool requireStable, long epoch, OffsetWalk? all)
    {
        var response = new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = request.GroupId };
        ErrorCode error =
            groups.Find(request.GroupId)?.CheckFetch(request.MemberId, request.MemberEpoch) ?? ErrorCode.None;
        if (error != ErrorCode.None)
        {
            response.ErrorCode = (short)error;
            return response;
        }

        bool exists = groups.Find(request.GroupId, epoch) is not null;
        if (request.Topics is null)
        {
            if (exists)
            {
                Invariant.That(all is not null);
                FetchMore(all, response, requireStable, epoch);
            }

            return response;
        }

        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in request.Topics)
        {
            // Up to version 9, topics are requested by name.
            var topicResult = NewTopic(topic.Name, topic.TopicId.IsZero ? IdOf(topic.Name) : topic.TopicId);
            response.Topics.Add(topicResult);
            foreach (int partition in topic.PartitionIndexes)
            {
                CommittedOffset? committed = exists
                    ? offsets.Find(request.GroupId, topic.Name, partition, epoch)
                    : null;
                if (committed is { } found
                    && (!IsSameTopic(found.TopicId, topicResult.TopicId)
                        || dropped.Contains(request.GroupId, topic.Name, partition, found)))
                {
                    committed = null;
                }

                bool isUnstable = requireStable && transactional.IsPending(request.GroupId, topic.Name, partition);
                topicResult.Partitions.Add(ResultOf(partition, committed, isUnstable));
            }
        }

        return response;
    }

    private void FetchMore(
        OffsetWalk all, OffsetFetchResponse.OffsetFetchResponseGroup response, bool requireStable, long epoch)
    {
        OffsetFetchResponse.OffsetFetchResponseTopics? topicResult = null;
        foreach ((string topic, int partition, CommittedOffset committed) in all.Continue(offsets, epoch))
        {
            if (topicResult?.Name != topic)
            {
                topicResult = NewTopic(topic, IdOf(topic));
            }

            if (!IsSameTopic(committed.TopicId, topicResult.TopicId)
                || dropped.Contains(response.GroupId, topic, partition, committed))
            {
                continue;
            }

            if (topicResult.Partitions.Count == 0)
            {
                response.Topics.Add(topicResult);
            }

            bool isUnstable = requireStable && transactional.IsPending(response.GroupId, topic, partition);
            topicResult.Partitions.Add(ResultOf(partition, committed, isUnstable));
        }
    }

    /// <summary>Zero if the topic does not exist.</summary>
    private Uuid IdOf(string name) => topics.TryGetId(name, out Uuid id) ? id : Uuid.Zero;

    private static OffsetFetchResponse.OffsetFetchResponseTopics NewTopic(string name, Uuid id) =>
        new() { Name = name, TopicId = id };

    private static OffsetFetchResponse.OffsetFetchResponsePartitions ResultOf(
        int partition, CommittedOffset? committed, bool isUnstable)
    {
        CommittedOffset? shown = isUnstable ? null : committed;
        return new OffsetFetchResponse.OffsetFetchResponsePartitions
        {
            PartitionIndex = partition,
            CommittedOffset = shown?.Offset ?? NoOffset,
            CommittedLeaderEpoch = shown?.LeaderEpoch ?? -1,
            Metadata = shown?.Metadata ?? "",
            ErrorCode = (short)(isUnstable ? ErrorCode.UnstableOffsetCommit : ErrorCode.None),
        };
    }

    private static bool IsSameTopic(Uuid actual, Uuid expected) =>
        actual.IsZero || expected.IsZero || actual == expected;
}
