using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// DescribeProducers (61): the active idempotent producers of partitions, and where their transactions began. Used to
/// find hanging transactions (KIP-664).
/// </summary>
internal sealed class DescribeProducersHandler(ClusterView cluster, LocalTopics topics)
    : MessageHandler<DescribeProducersRequest>
{
    public override ApiKey Api => ApiKey.DescribeProducers;

    protected override AccessRule<DescribeProducersRequest> Requires => TransactionAdminAccess.DescribeProducers;

    protected override bool IsLong(short version, DescribeProducersRequest message) => true;

    protected override void Handle(Request request, DescribeProducersRequest message)
    {
        RepeatedNames.Limit(message.Topics, static topic => topic.Name);
        DescribeProducersResponse response = new();
        foreach (DescribeProducersRequest.TopicRequest topic in message.Topics)
        {
            DescribeProducersResponse.TopicResponse described = new() { Name = topic.Name };
            response.Topics.Add(described);
            RepeatedNames.Limit(topic.PartitionIndexes, static index => index);
            foreach (int index in topic.PartitionIndexes)
            {
                described.Partitions.Add(Describe(new TopicPartition(topic.Name, index)));
            }
        }

        request.Reply(response);
    }

    private DescribeProducersResponse.PartitionResponse Describe(TopicPartition id)
    {
        DescribeProducersResponse.PartitionResponse described = new() { PartitionIndex = id.Partition };
        if (topics.Find(id) is not { } partition)
        {
            described.ErrorCode = (short)cluster.ErrorOfAbsent(id);
            return described;
        }

        if (!partition.IsOnline || partition.HasFailed || partition.TryListProducers() is not { } producers)
        {
            described.ErrorCode = (short)ErrorCode.KafkaStorageError;
            return described;
        }

        foreach (ActiveProducer active in producers)
        {
            described.ActiveProducers.Add(new DescribeProducersResponse.ProducerState
            {
                ProducerId = active.Producer.ProducerId,
                ProducerEpoch = active.Producer.Epoch,
                LastSequence = active.LastSequence,
                LastTimestamp = active.LastTimestamp,
                CoordinatorEpoch = active.CoordinatorEpoch,
                CurrentTxnStartOffset = active.TransactionStart?.Value ?? -1,
            });
        }

        return described;
    }
}
