using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.WebConsole;

/// <summary>Which offset of partitions is wanted.</summary>
internal sealed record OffsetQuestion(OffsetSpec Spec, bool IsCommitted = false, int ReplicaId = -1)
{
    public static OffsetQuestion Start { get; } = new(OffsetSpec.Earliest);

    public static OffsetQuestion HighWatermark { get; } = new(OffsetSpec.Latest);

    /// <summary>Also followers answer the id of a debugging consumer.</summary>
    public static OffsetQuestion LogEnd { get; } = new(OffsetSpec.Latest, ReplicaId: -2);

    /// <summary>Asks all brokers at once.</summary>
    /// <param name="brokerOf">Whom to ask about a partition; null for nobody.</param>
    /// <returns>The answers that came. -1: no record is as late as the requested time.</returns>
    public async Task<Dictionary<TopicPartition, long>> SendAsync(
        BrokerCalls calls,
        IEnumerable<TopicPartition> partitions,
        Func<TopicPartition, BrokerInfo?> brokerOf,
        CancellationToken cancellation)
    {
        ListOffsetsResponse?[] responses = await Task.WhenAll(partitions.Distinct().GroupBy(brokerOf)
            .Where(static own => own.Key is not null)
            .Select(own => calls.TrySendAsync<ListOffsetsResponse>(own.Key!, Request(own), cancellation)));
        Dictionary<TopicPartition, long> offsets = [];
        foreach (var topic in responses.SelectMany(static response => response?.Topics ?? []))
        {
            foreach (var partition in topic.Partitions.Where(static partition => partition.ErrorCode == 0))
            {
                offsets[new TopicPartition(topic.Name, partition.PartitionIndex)] = partition.Offset;
            }
        }

        return offsets;
    }

    private ListOffsetsRequest Request(IEnumerable<TopicPartition> partitions) => new()
    {
        ReplicaId = ReplicaId,
        IsolationLevel = (sbyte)(IsCommitted ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted),
        Topics =
        [
            .. partitions
                .GroupBy(static partition => partition.Topic)
                .Select(topic => new ListOffsetsRequest.ListOffsetsTopic
                {
                    Name = topic.Key,
                    Partitions =
                    [
                        .. topic.Select(partition => new ListOffsetsRequest.ListOffsetsPartition
                        {
                            PartitionIndex = partition.Partition,
                            Timestamp = Spec.Timestamp,
                        }),
                    ],
                }),
        ],
    };
}
