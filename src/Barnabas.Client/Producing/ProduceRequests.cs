using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>Translates between batches and the produce request and response.</summary>
internal static class ProduceRequests
{
    /// <summary>The last version that identifies topics by name; later ones use topic ids (KIP-516).</summary>
    private const short LastWithNames = 12;

    /// <summary>
    /// The last version before KIP-890. From the next one on, writing to a partition adds it to the transaction.
    /// </summary>
    private const short LastWithoutImplicitAdd = 11;

    /// <param name="addsPartitions">False in a transaction whose partitions are added with AddPartitionsToTxn.</param>
    public static (ProduceRequest Request, short Highest) Encode(
        ProduceCommand command, ClusterSnapshot cluster, ProducerOptions options, bool addsPartitions)
    {
        ProduceRequest request = new()
        {
            TransactionalId = options.TransactionalId,
            Acks = (short)options.Acks,
            TimeoutMs = (int)options.RequestTimeout.TotalMilliseconds,
        };
        bool allIds = true;
        // A record that is awaited alone has a request of its own, which needs no table of topics.
        Dictionary<string, ProduceRequest.TopicProduceData>? topics =
            command.Batches.Count > 1 ? new(StringComparer.Ordinal) : null;
        foreach (ProducerBatch batch in command.Batches)
        {
            string name = batch.TopicPartition.Topic;
            ProduceRequest.TopicProduceData? topic = topics?.GetValueOrDefault(name);
            if (topic is null)
            {
                Uuid id = cluster.Topics.TryGetValue(name, out TopicInfo? info) ? info.Id : Uuid.Zero;
                allIds &= !id.IsZero;
                topic = new ProduceRequest.TopicProduceData { Name = name, TopicId = id };
                topics?.Add(name, topic);
                request.TopicData.Add(topic);
            }

            topic.PartitionData.Add(new ProduceRequest.PartitionProduceData
            {
                Index = batch.TopicPartition.Partition,
                Records = batch.Bytes,
            });
        }

        if (!addsPartitions)
        {
            return (request, LastWithoutImplicitAdd);
        }

        return (request, allIds ? short.MaxValue : LastWithNames);
    }

    /// <summary>Returns the result for each batch of the command, in their order.</summary>
    public static BatchResult[] Decode(ProduceCommand command, ProduceRequest request, ProduceResponse response)
    {
        if (command.Batches is [ProducerBatch only]
            && response.Responses is [{ PartitionResponses: [var result] } about]
            && result.Index == only.TopicPartition.Partition
            && (about.TopicId.IsZero
                ? about.Name == only.TopicPartition.Topic
                : about.Name.Length == 0 && about.TopicId == request.TopicData[0].TopicId))
        {
            return [ResultOf(result)];
        }

        Dictionary<(string Name, Uuid Id, int Partition), BatchResult> results = [];
        foreach (ProduceResponse.TopicProduceResponse topic in response.Responses)
        {
            foreach (ProduceResponse.PartitionProduceResponse partition in topic.PartitionResponses)
            {
                results[(topic.Name, topic.TopicId, partition.Index)] = ResultOf(partition);
            }
        }

        // Depending on its version, a response contains topic names or topic ids; the other field has its default.
        Dictionary<string, Uuid> ids = new(StringComparer.Ordinal);
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            ids[topic.Name] = topic.TopicId;
        }

        BatchResult[] decoded = new BatchResult[command.Batches.Count];
        for (int i = 0; i < decoded.Length; i++)
        {
            (string topic, int partition) = command.Batches[i].TopicPartition;
            if (!results.TryGetValue((topic, Uuid.Zero, partition), out BatchResult found)
                && !results.TryGetValue(("", ids[topic], partition), out found))
            {
                found = new BatchResult(
                    ErrorCode.UnknownServerError, Message: "the produce response does not contain this partition");
            }

            decoded[i] = found;
        }

        return decoded;
    }

    private static BatchResult ResultOf(ProduceResponse.PartitionProduceResponse partition)
    {
        string? message = partition.RecordErrors.Count > 0
            ? partition.RecordErrors[0].BatchIndexErrorMessage ?? partition.ErrorMessage
            : partition.ErrorMessage;
        BatchResult result = new(
            (ErrorCode)partition.ErrorCode,
            partition.BaseOffset,
            partition.LogAppendTimeMs,
            partition.LogStartOffset,
            message);
        return result.Error != ErrorCode.None && partition.CurrentLeader is { } leader
            ? result with { LeaderId = leader.LeaderId, LeaderEpoch = leader.LeaderEpoch }
            : result;
    }
}
