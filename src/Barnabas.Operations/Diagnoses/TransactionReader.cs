using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Described = Barnabas.Protocol.DescribeTransactionsResponse.TransactionStateData;

namespace Barnabas.Operations;

/// <summary>Asks leaders for open transactions, and coordinators for what they know of them. Used once.</summary>
internal sealed class TransactionReader(NodeCalls nodes, ClusterStatus cluster, Deadline deadline)
{
    private readonly Dictionary<int, BrokerInfo> _brokers =
        NodeReports.Responding(cluster).ToDictionary(static broker => broker.Id);

    private readonly HashSet<TopicPartition> _withMarkers = [];
    private string? _gap;

    public async Task<OpenTransactions> ReadAsync(IEnumerable<PartitionStatus> partitions)
    {
        PartitionStatus[] requested = [.. partitions];
        List<TransactionStatus> open = await ReadOpenAsync(requested).ConfigureAwait(false);
        if (open.Count == 0)
        {
            return new OpenTransactions([], _gap) { WithMarkers = _withMarkers };
        }

        List<long> producers = [.. open.Select(static transaction => transaction.ProducerId).Distinct()];
        List<Described>?[] responses =
            await Task.WhenAll(_brokers.Values.Select(broker => DescribeAsync(broker, producers)))
                .ConfigureAwait(false);
        ILookup<long, Described> known =
            responses.SelectMany(static all => all ?? []).ToLookup(static t => t.ProducerId);
        bool areAllHeard = responses.All(static all => all is not null)
            && cluster.Brokers.All(static broker => broker.State != BrokerState.Unreachable);

        // A transaction that has ended since the leader was asked is unknown to its coordinator as well.
        HashSet<(string, int)> withOpen =
            [.. open.Select(static transaction => (transaction.Topic, transaction.Partition))];
        HashSet<(string, int, long, long)> stillOpen =
        [
            .. (await ReadOpenAsync(
                    requested.Where(partition => withOpen.Contains((partition.Topic, partition.Partition))))
                .ConfigureAwait(false))
                .Select(KeyOf),
        ];
        return new OpenTransactions(
            [
                .. open.Where(transaction => stillOpen.Contains(KeyOf(transaction)))
                    .Select(transaction => Complete(
                        transaction, known[transaction.ProducerId].FirstOrDefault(), areAllHeard, cluster.Time))
                    .OrderBy(static transaction => transaction.Started ?? transaction.LastWrite)
                    .ThenBy(static transaction => transaction.Partition),
            ],
            _gap)
        {
            WithMarkers = _withMarkers,
        };

        static (string, int, long, long) KeyOf(TransactionStatus transaction) =>
            (transaction.Topic, transaction.Partition, transaction.ProducerId, transaction.FirstOffset);
    }

    /// <summary>What the coordinators that answer know of these producers.</summary>
    public async Task<List<Described>> DescribeAsync(List<long> producers) =>
    [
        .. (await Task.WhenAll(_brokers.Values.Select(broker => DescribeAsync(broker, producers)))
                .ConfigureAwait(false))
            .SelectMany(static all => all ?? []),
    ];

    /// <param name="known">Null if no coordinator lists the producer; ACLs may hide it, so only its age counts.</param>
    internal static TransactionStatus Complete(
        TransactionStatus open, Described? known, bool areAllHeard, DateTimeOffset now)
    {
        if (known is null)
        {
            return open with { IsHanging = areAllHeard && now - open.LastWrite > OpenTransactions.TimeoutMax };
        }

        bool isKnownHere =
            known.Topics.Exists(topic => topic.Topic == open.Topic && topic.Partitions.Contains(open.Partition));
        return open with
        {
            TransactionalId = known.TransactionalId,
            State = known.TransactionState,
            Started = isKnownHere ? TimeOf(known.TransactionStartTimeMs) : null,
            TimeoutMs = known.TransactionTimeoutMs,
            IsHanging = !isKnownHere,
        };
    }

    /// <summary>Producers choose their timestamps, so these can be anything.</summary>
    private static DateTimeOffset? TimeOf(long ms) =>
        ms >= 0 && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;

    private async Task<List<TransactionStatus>> ReadOpenAsync(IEnumerable<PartitionStatus> partitions)
    {
        NodeResult<DescribeProducersResponse>[] responses = await Task.WhenAll(partitions
            .Where(partition => _brokers.ContainsKey(partition.Leader ?? -1))
            .GroupBy(static partition => partition.Leader!.Value)
            .Select(led => nodes.SendAsync<DescribeProducersResponse>(_brokers[led.Key], RequestFor(led), deadline)))
            .ConfigureAwait(false);
        List<TransactionStatus> open = [];
        foreach ((DescribeProducersResponse? response, KafkaException? failure) in responses)
        {
            _gap ??= failure?.Message;
            foreach (DescribeProducersResponse.TopicResponse topic in response?.Topics ?? [])
            {
                foreach (DescribeProducersResponse.PartitionResponse partition in topic.Partitions)
                {
                    _gap ??= partition.ErrorCode == 0 ? null : $"topic {topic.Name}: {(ErrorCode)partition.ErrorCode}";
                    if (partition.ActiveProducers.Exists(static producer => producer.CoordinatorEpoch >= 0))
                    {
                        _withMarkers.Add(new(topic.Name, partition.PartitionIndex));
                    }

                    open.AddRange(partition.ActiveProducers
                        .Where(static producer => producer.CurrentTxnStartOffset >= 0)
                        .Select(producer => new TransactionStatus(
                            topic.Name,
                            partition.PartitionIndex,
                            producer.ProducerId,
                            producer.ProducerEpoch,
                            producer.CurrentTxnStartOffset,
                            TimeOf(producer.LastTimestamp))));
                }
            }
        }

        return open;

        static DescribeProducersRequest RequestFor(IEnumerable<PartitionStatus> led) => new()
        {
            Topics =
            [
                .. led.GroupBy(static partition => partition.Topic, static partition => partition.Partition)
                    .Select(static topic =>
                        new DescribeProducersRequest.TopicRequest { Name = topic.Key, PartitionIndexes = [.. topic] }),
            ],
        };
    }

    /// <returns>Null if the broker did not report them.</returns>
    private async Task<List<Described>?> DescribeAsync(BrokerInfo coordinator, List<long> producers)
    {
        NodeResult<ListTransactionsResponse> listed = await nodes.SendAsync<ListTransactionsResponse>(
            coordinator, new ListTransactionsRequest { ProducerIdFilters = producers }, deadline).ConfigureAwait(false);
        if (listed.Response is not { ErrorCode: 0, TransactionStates: var transactions })
        {
            return null;
        }

        DescribeTransactionsRequest request =
            new() { TransactionalIds = [.. transactions.Select(static transaction => transaction.TransactionalId)] };
        return transactions.Count == 0
            ? []
            : (await nodes.SendAsync<DescribeTransactionsResponse>(coordinator, request, deadline)
                    .ConfigureAwait(false))
                .Response?.TransactionStates.FindAll(static transaction => transaction.ErrorCode == 0);
    }
}
