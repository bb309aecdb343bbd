using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>Asks for what the offsets of a group do not show. Used once.</summary>
internal sealed class GroupEvidenceReader(NodeCalls nodes, GroupSample sample, Deadline deadline)
{
    private const long Earliest = -2;
    private const int ProducersMax = 10;

    /// <summary>The first version of OffsetFetch with several groups.</summary>
    private const short SeveralGroups = 8;

    /// <summary>Where the logs of the group begin.</summary>
    public async Task<Dictionary<TopicPartition, long>> ReadLogStartsAsync()
    {
        ILookup<int?, PartitionStatus> byLeader = sample.Partitions().ToLookup(static one => one.Leader);
        Answer<ListOffsetsResponse>[] answers = await Task.WhenAll(NodeReports.Answering(sample.Cluster)
            .Where(broker => byLeader.Contains(broker.Id))
            .Select(broker => nodes.AskAsync<ListOffsetsResponse>(broker, StartsOf(byLeader[broker.Id]), deadline)))
            .ConfigureAwait(false);
        return answers.SelectMany(static answer => answer.Response?.Topics ?? [])
            .SelectMany(static topic => topic.Partitions.Where(static one => one.ErrorCode == 0)
                .Select(one => (new TopicPartition(topic.Name, one.PartitionIndex), one.Offset)))
            .ToDictionary();
    }

    public async Task<IReadOnlyList<PendingOffsets>> ReadPendingAsync(
        IReadOnlyDictionary<int, DescribeClusterResponse> reports)
    {
        if (sample.Group is not { Type: not GroupSample.Share, Coordinator: { } coordinator })
        {
            return [];
        }

        if (reports.GetValueOrDefault(coordinator.Id) is not { ReportsReasons: true } report)
        {
            return await ReadUnstableAsync(coordinator).ConfigureAwait(false) is { Count: > 0 } unstable
                ? [new PendingOffsets(unstable, null, null)]
                : [];
        }

        IGrouping<long, TopicPartition>[] pending =
        [
            .. report.Reasons.Where(static one => one.Code == GroupReasonCodes.OffsetsPending)
                .GroupBy(static one => one.Count, static one => new TopicPartition(one.Topic!, one.Partition)),
        ];
        List<DescribeTransactionsResponse.TransactionStateData> known = pending.Length == 0 ? []
            : await new TransactionReader(nodes, sample.Cluster, deadline)
                .DescribeAsync([.. pending.Select(static one => one.Key)]).ConfigureAwait(false);
        return
        [
            .. pending.Select(ids => new PendingOffsets(ids.ToHashSet(), ids.Key, known.Find(
                    one => one.ProducerId == ids.Key)))
                .Where(static one => one.Transaction?.TransactionState is not ("CompleteCommit" or "CompleteAbort"))
                .OrderBy(static one => one.Transaction?.TransactionStartTimeMs ?? 0).Take(ProducersMax),
        ];
    }

    private static ListOffsetsRequest StartsOf(IEnumerable<PartitionStatus> partitions) => new()
    {
        ReplicaId = -1,
        Topics =
        [
            .. partitions.GroupBy(static one => one.Topic).Select(static topic =>
                new ListOffsetsRequest.ListOffsetsTopic
                {
                    Name = topic.Key,
                    Partitions =
                    [
                        .. topic.Select(static one => new ListOffsetsRequest.ListOffsetsPartition
                        {
                            PartitionIndex = one.Partition,
                            Timestamp = Earliest,
                        }),
                    ],
                }),
        ],
    };

    /// <summary>Asks as a new member would. That finds only partitions with an earlier offset.</summary>
    private async Task<HashSet<TopicPartition>> ReadUnstableAsync(BrokerInfo coordinator)
    {
        OffsetFetchRequest request = new()
        {
            RequireStable = true,
            Groups = [new() { GroupId = sample.Group.GroupId, Topics = null }],
        };
        Answer<OffsetFetchResponse> answer = await nodes.AskAsync<OffsetFetchResponse>(
            coordinator,
            versions => versions.Pick(ApiKey.OffsetFetch) >= SeveralGroups
                ? request
                : throw new KafkaException(ErrorCode.UnsupportedVersion, "The coordinator is too old."),
            ConnectionPurpose.Data,
            deadline).ConfigureAwait(false);
        MetadataRequest topics = new()
        {
            AllowAutoTopicCreation = false,
            Topics = [.. sample.Cluster.Topics.Select(static one => new MetadataRequest.MetadataRequestTopic
            {
                Name = one.Name,
            })],
        };
        Dictionary<Uuid, string> names =
            ((await nodes.AskAsync<MetadataResponse>(coordinator, topics, deadline).ConfigureAwait(false))
                .Response?.Topics ?? [])
            .Where(static one => !one.TopicId.IsZero).ToDictionary(static one => one.TopicId, static one => one.Name!);
        return
        [
            .. (answer.Response?.Groups ?? []).SelectMany(static group => group.Topics).SelectMany(topic =>
                topic.Partitions.Where(static one => one.ErrorCode == (short)ErrorCode.UnstableOffsetCommit)
                    .Select(one => new TopicPartition(
                        names.GetValueOrDefault(topic.TopicId, topic.Name), one.PartitionIndex))),
        ];
    }
}
